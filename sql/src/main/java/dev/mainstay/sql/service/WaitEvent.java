package dev.mainstay.sql.service;

/// What a session waits for, as `pg_stat_activity` names it. Waits for locks are named after the
/// lock.
public enum WaitEvent {
    CLIENT_READ("Client", "ClientRead"),
    SLEEP("Timeout", "PgSleep"),

    /// A commit waits until a majority has it on disk.
    WAL_WRITE("LWLock", "WALWrite");

    public final String type;
    public final String label;

    WaitEvent(String type, String label) {
        this.type = type;
        this.label = label;
    }
}
