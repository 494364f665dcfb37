package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class AppendCompletionsTest {

    @AutoClose
    private final ExecutorService pool =
            Executors.newSingleThreadExecutor(Thread.ofPlatform().name("pool").factory());

    private final AppendCompletions completions = new AppendCompletions(pool);
    private final CompletableFuture<Boolean> onDisk = new CompletableFuture<>();
    private final String receiver = Thread.currentThread().getName();

    /// Does what Ratis does with a request, and returns the name of the completing thread.
    private CompletableFuture<String> append() {
        return onDisk.thenApplyAsync(_ -> Thread.currentThread().getName(), completions);
    }

    @Test
    void aHeartbeat_isCompletedByTheReceiver() {
        onDisk.complete(true);

        assertThat(completions.heartbeat(this::append)).isCompletedWithValue(receiver);
    }

    @Test
    void entries_areCompletedByTheReceiver_notByTheLogsWriter() {
        var answer =
                completions.entries(
                        () -> {
                            var appended = append();
                            CompletableFuture.runAsync(() -> onDisk.complete(true), pool).join();
                            return appended;
                        },
                        _ -> {});

        assertThat(answer).isCompletedWithValue(receiver);
    }

    @Test
    void aSlowDisk_letsTheReceiverGo_andThePoolCompletesTheRequest() throws Exception {
        var answer = completions.entries(this::append, _ -> {});
        assertThat(answer).isNotDone();

        onDisk.complete(true);

        assertThat(answer.get(60, TimeUnit.SECONDS)).isEqualTo("pool");
    }
}
