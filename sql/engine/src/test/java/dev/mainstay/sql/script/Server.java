package dev.mainstay.sql.script;

/// An empty database that a script runs on: ours in memory, or PostgreSQL's.
public interface Server extends AutoCloseable {

    /// Opens a session of the superuser `postgres`.
    Connection connect();

    @Override
    void close();

    /// One session.
    interface Connection extends AutoCloseable {

        /// Runs a simple query. Returns a line for each row, with `|` between the values, and one
        /// for each command tag; an error is the line `! SQLSTATE message`.
        String ask(String sql);

        /// Returns true while the session waits for a lock. Another thread calls it during [#ask].
        boolean isBlocked();

        @Override
        void close();
    }
}
