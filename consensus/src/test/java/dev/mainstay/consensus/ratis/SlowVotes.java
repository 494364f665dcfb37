package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/// A disk that counts its syncs of votes and directories, and takes as long for each as a test
/// says.
final class SlowVotes implements TestHooks.Disk {

    final AtomicInteger syncs = new AtomicInteger();

    /// Written by the test.
    volatile Duration delay = Duration.ZERO;

    /// Tells the copy of a vote from the few bytes of [SyncProbe].
    static boolean isVote(FileChannel file) throws IOException {
        return file.size() > Long.BYTES;
    }

    @Override
    public void sync(FileChannel file) throws IOException {
        if (isVote(file)) {
            takeTime();
        }
    }

    @Override
    public void syncDirectory(Path directory) {
        takeTime();
    }

    private void takeTime() {
        syncs.incrementAndGet();
        var _ =
                Deadline.in(delay)
                        .awaitUninterruptibly(Duration.ofMillis(10), () -> delay.isZero());
    }

    @Override
    public long freeBytes(Path directory) {
        return Long.MAX_VALUE;
    }
}
