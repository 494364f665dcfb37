package dev.mainstay.consensus.ratis;

import dev.mainstay.support.Deadline;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;

/// Checks and awaits that a member has applied everything that it knows to be committed.
final class ApplyLag {

    private ApplyLag() {}

    static boolean isNone(RaftServer.Division division) {
        return division.getInfo().getLastAppliedIndex()
                >= division.getRaftLog().getLastCommittedIndex();
    }

    /// Polls until `isOver` is true or `timeout` has passed.
    static void await(BooleanSupplier isOver, Duration timeout) throws InterruptedIOException {
        try {
            var _ = Deadline.in(timeout).await(Duration.ofMillis(1), isOver);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopping");
        }
    }
}
