package dev.mainstay.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ThreadOwnerTest {

    private final ThreadOwner owner = new ThreadOwner();

    @Test
    void close_endsTheThreadOfAThread_althoughItsWaitIgnoresInterrupts() {
        var hasBegun = new CompletableFuture<Boolean>();
        var hasEnded = new AtomicBoolean();
        Threads.Task child =
                () -> {
                    try {
                        hasBegun.complete(true);
                        var _ = ThreadOwner.await(new CompletableFuture<Boolean>());
                    } finally {
                        hasEnded.set(true);
                    }
                };
        try (var _ = owner.bind()) {
            Threads.platform("parent").start(() -> Threads.virtual("child").start(child));
        }
        var _ = hasBegun.join();

        owner.close();

        assertThat(hasEnded).isTrue();
    }

    @Test
    void aCallThatHangs_isLeftBehind_andItsThreadDoesNotGoOn() throws Exception {
        var hasBegun = new CompletableFuture<Boolean>();
        var mount = new CompletableFuture<Boolean>();
        var hasGoneOn = new AtomicBoolean();
        Threads.Task task =
                () -> {
                    var _ = BoundedCall.mayHang(() -> hasBegun.complete(true) && mount.join());
                    hasGoneOn.set(true);
                };
        Thread thread;
        try (var _ = owner.bind()) {
            thread = Threads.platform("archive").start(task);
        }
        var _ = hasBegun.join();

        owner.close();
        mount.complete(true);

        thread.join();
        assertThat(hasGoneOn).isFalse();
    }
}
