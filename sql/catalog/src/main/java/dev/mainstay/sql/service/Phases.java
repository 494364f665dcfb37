package dev.mainstay.sql.service;

/// The transactions of a statement that commits several times, such as CREATE INDEX CONCURRENTLY.
/// The session implements it.
public interface Phases {

    /// Runs `work` in a READ COMMITTED transaction of its own, and commits it. If the transaction
    /// fails with 40001, as it may when the leader changes, `work` runs again.
    void run(Runnable work);
}
