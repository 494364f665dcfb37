package dev.mainstay.consensus.ratis;

import java.io.InterruptedIOException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer;

/// Checks and awaits that a member has applied everything that it knows to be committed.
final class ApplyLag {

    private ApplyLag() {}

    static boolean isNone(RaftServer.Division division) {
        return division.getInfo().getLastAppliedIndex()
                >= division.getRaftLog().getLastCommittedIndex();
    }

    /// Polls until `isOver` is true or `nanosMax` has passed.
    static void await(BooleanSupplier isOver, long nanosMax) throws InterruptedIOException {
        long end = System.nanoTime() + nanosMax;
        try {
            while (!isOver.getAsBoolean() && System.nanoTime() - end < 0) {
                Thread.sleep(1);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("stopping");
        }
    }
}
