package dev.mainstay.sql.service;

/// Records what a function has changed in the cluster, with the session's user and address.
public interface AuditLog {

    /// @param detail the member or address; never a token
    void record(String function, String detail);
}
