package dev.mainstay.server.subscription;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.ClusterWait;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.Publishers;
import dev.mainstay.support.Threads;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/// Serves the requests of DDL to a publisher. Each request runs on a thread of its own, so that the
/// statement can be cancelled while the publisher is silent.
public final class JdbcPublishers implements Publishers {

    @Override
    public Published describe(Subscription subscription) {
        try (var publisher = await(() -> new PublisherConnection(subscription))) {
            return await(publisher::describe);
        }
    }

    @Override
    public Slot createSlot(Subscription subscription) {
        try (var publisher = await(() -> new PublisherConnection(subscription))) {
            var slot = Objects.requireNonNull(subscription.slot());
            return await(() -> new Slot(publisher.systemId(), publisher.createSlot(slot, false)));
        }
    }

    @Override
    public void alterSlot(Subscription subscription) {
        try (var publisher = await(() -> new PublisherConnection(subscription))) {
            await(() -> {
                publisher.alterSlot();
                return subscription;
            });
        }
    }

    @Override
    public boolean republishes(Subscription subscription) {
        try (var publisher = await(() -> new PublisherConnection(subscription))) {
            return await(publisher::republishes);
        }
    }

    @Override
    public void dropSlot(Subscription subscription) {
        var slot = Objects.requireNonNull(subscription.slot());
        var what =
                "could not connect to publisher when attempting to drop replication slot \""
                        + slot
                        + "\"";
        try (var publisher = await(() -> new PublisherConnection(subscription, what))) {
            await(() -> {
                publisher.dropSlot(slot);
                return slot;
            });
        } catch (SqlException e) {
            throw e.isInterrupt()
                    ? e
                    : e.withCode(SqlState.CONNECTION_FAILURE.code())
                            .withHint(
                                    "Use ALTER SUBSCRIPTION ... DISABLE to disable the"
                                        + " subscription, and then use ALTER SUBSCRIPTION ... SET"
                                        + " (slot_name = NONE) to disassociate it from the slot.");
        }
    }

    private static <T> T await(Supplier<T> request) {
        var answer = CompletableFuture.supplyAsync(request, Threads.virtual("publisher"));
        boolean isAbandoned = true;
        try {
            var _ = ClusterWait.withoutDeadline(WaitEvent.EXTERNAL_REPLY).untilDone(answer);
            isAbandoned = false;
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof SqlException failure
                    ? failure
                    : new IllegalStateException(e);
        } finally {
            if (isAbandoned) {
                var _ =
                        answer.thenAccept(late -> {
                            if (late instanceof PublisherConnection connection) {
                                connection.close();
                            }
                        });
            }
        }
    }
}
