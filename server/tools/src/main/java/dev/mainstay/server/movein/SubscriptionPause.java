package dev.mainstay.server.movein;

/// Holds the target at one position of the source's WAL. The target follows the source again when
/// the pause is closed or the process is interrupted. After a kill, [Replication#start] sees to it.
final class SubscriptionPause implements AutoCloseable {
    private final Replication replication;
    private final ServerAddress target;
    private final Thread onExit = new Thread(this::resume, "move-in-follow");

    /// Guarded by this.
    private boolean isOver;

    SubscriptionPause(Replication replication, ServerAddress target) {
        this.replication = replication;
        this.target = target;
        Runtime.getRuntime().addShutdownHook(onExit);
    }

    /// Stops the target where it is.
    synchronized void begin() {
        requireNotOver();
        replication.disable();
    }

    /// Returns when the target has all commits before an LSN. It applies no further one.
    void advanceTo(String lsn) {
        if (!replication.hasStoppedAt(lsn)) {
            synchronized (this) {
                requireNotOver();
                replication.enableUpTo(lsn);
            }
            replication.awaitStopAt(lsn);
        }
    }

    private void requireNotOver() {
        if (isOver) {
            throw new MoveInFailure("interrupted");
        }
    }

    private synchronized void resume() {
        if (!isOver) {
            isOver = true;
            try (var session = new SqlConnection(target)) {
                Replication.resume(session);
            } catch (MoveInFailure e) {
                throw new MoveInFailure(
                        e.getMessage()
                                + "\n"
                                + "The target may have stopped following: run the command"
                                + " again.");
            }
        }
    }

    @Override
    public void close() {
        try {
            resume();
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(onExit);
            } catch (IllegalStateException _) {
                // The process is exiting, and the hook has nothing left to do.
            }
        }
    }
}
