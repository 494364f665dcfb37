package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.jspecify.annotations.Nullable;

/// Orders a follower's AppendEntries requests, so that the follower acknowledges and commits only
/// entries that it has. This works around five bugs in Ratis:
///
/// - Ratis treats a request as a duplicate if it starts at the same index as one that still waits
///   for the disk, and acknowledges entries that it never stored. That happens when a new leader
///   follows a deposed one, or when the same leader resends more entries after a broken connection.
/// - Ratis checks the term when a request arrives, but appends only after earlier requests are on
///   disk. A deposed leader's entries could then overwrite those of a later term, even this
///   member's own. So Ratis gets one request with entries at a time.
/// - Ratis can briefly commit an old entry that a pending request is about to replace. So while a
///   request is pending, heartbeats commit nothing until the log ends with an entry of the leader's
///   term.
/// - Ratis commits index 0 unchecked if a request has no previous entry.
/// - Ratis activates configurations before it truncates the log, and then drops them with the
///   truncated entries. So a request that may truncate and carries a configuration is delivered
///   twice.
///
/// Thread-safe.
final class AppendOrder {

    private static final long NO_INDEX = -1;
    private static final long BEFORE_MILLIS_MAX = 500;

    /// Ratis' own handling of a request.
    interface Follower {
        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
                throws IOException;
    }

    private final Follower follower;

    /// Completes when all earlier requests have their responses. Guarded by `this`, as is the next
    /// field.
    private CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);

    /// The last entry on disk that belongs to the term of the leader that sent it. Later requests
    /// of that leader truncate nothing.
    private TermIndexProto settled =
            TermIndexProto.newBuilder().setTerm(NO_INDEX).setIndex(NO_INDEX).build();

    AppendOrder(Follower follower) {
        this.follower = follower;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        long last = request.getEntriesCount() == 0 ? NO_INDEX : last(request).getIndex();
        var bounded =
                request.hasPreviousLog() || request.getLeaderCommit() <= last
                        ? request
                        : committing(last, request);
        return last == NO_INDEX ? heartbeat(bounded) : entries(bounded);
    }

    /// An operation that replaces the log or its end, and so must run between two requests with
    /// entries.
    interface Replacement<A> {
        A run() throws IOException;
    }

    <A> A between(Replacement<A> replacement) throws IOException {
        var isOver = new CompletableFuture<Void>();
        CompletableFuture<Void> before;
        synchronized (this) {
            before = answered;
            answered = isOver;
        }
        try {
            before.get(BEFORE_MILLIS_MAX, TimeUnit.MILLISECONDS);
            return replacement.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopping");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("entries that came before are not on disk yet", e);
        } finally {
            var _ = before.whenComplete((_, _) -> isOver.complete(null));
        }
    }

    private static AppendEntriesRequestProto committing(
            long index, AppendEntriesRequestProto request) {
        return request.toBuilder().setLeaderCommit(index).build();
    }

    /// Delivers a heartbeat without waiting, because heartbeats keep the leader in office. The
    /// previous entry that it names may still be pending.
    private CompletableFuture<AppendEntriesReplyProto> heartbeat(
            AppendEntriesRequestProto request) {
        var isAnswered = new CompletableFuture<Void>();
        boolean isAlone;
        AppendEntriesRequestProto safe;
        synchronized (this) {
            boolean isSettled = request.getLeaderTerm() == settled.getTerm();
            isAlone = answered.isDone();
            safe = isAlone ? request : isSettled ? upToSettled(request) : ofNoEntry(request);
            if (isAlone && !isSettled) {
                // Hold back new entries, which could replace the entries that this heartbeat
                // commits.
                answered = isAnswered;
            }
        }
        return deliver(safe).whenComplete((_, _) -> isAnswered.complete(null));
    }

    private AppendEntriesRequestProto upToSettled(AppendEntriesRequestProto request) {
        return request.getPreviousLog().getIndex() <= settled.getIndex()
                ? request
                : request.toBuilder().setPreviousLog(settled).build();
    }

    private static AppendEntriesRequestProto ofNoEntry(AppendEntriesRequestProto request) {
        return request.toBuilder().clearPreviousLog().setLeaderCommit(NO_INDEX).build();
    }

    private CompletableFuture<AppendEntriesReplyProto> entries(AppendEntriesRequestProto request) {
        var isAnswered = new CompletableFuture<Void>();
        CompletableFuture<Void> before;
        synchronized (this) {
            before = answered;
            answered = isAnswered;
        }
        return before.thenCompose(_ -> isTwice(request) ? deliverTwice(request) : deliver(request))
                .whenComplete((answer, _) -> {
                    settle(request, answer);
                    isAnswered.complete(null);
                });
    }

    private synchronized boolean isTwice(AppendEntriesRequestProto request) {
        return request.getLeaderTerm() != settled.getTerm() && bringsConfiguration(request);
    }

    private static boolean bringsConfiguration(AppendEntriesRequestProto request) {
        return request.getEntriesList().stream().anyMatch(LogEntryProto::hasConfigurationEntry);
    }

    private CompletableFuture<AppendEntriesReplyProto> deliverTwice(
            AppendEntriesRequestProto request) {
        return deliver(committing(NO_INDEX, request))
                .thenCompose(answer ->
                        answer.getResult() == AppendResult.SUCCESS
                                ? deliver(request)
                                : CompletableFuture.completedFuture(answer));
    }

    private CompletableFuture<AppendEntriesReplyProto> deliver(AppendEntriesRequestProto request) {
        try {
            return follower.append(request);
        } catch (IOException | RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private synchronized void settle(
            AppendEntriesRequestProto request, @Nullable AppendEntriesReplyProto answer) {
        var last = last(request);
        boolean isNewer =
                last.getTerm() > settled.getTerm()
                        || (last.getTerm() == settled.getTerm()
                                && last.getIndex() > settled.getIndex());
        if (answer != null
                && answer.getResult() == AppendResult.SUCCESS
                && last.getTerm() == request.getLeaderTerm()
                && isNewer) {
            settled =
                    TermIndexProto.newBuilder()
                            .setTerm(last.getTerm())
                            .setIndex(last.getIndex())
                            .build();
        }
    }

    private static LogEntryProto last(AppendEntriesRequestProto request) {
        return request.getEntries(request.getEntriesCount() - 1);
    }
}
