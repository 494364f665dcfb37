package dev.mainstay.sql.function.session;

/// Records what a function has changed in the cluster, with the session's user and address. See
/// [dev.mainstay.sql.function.Env#service].
public interface AuditLog {

    /// @param detail the member or address; never a token
    void record(String function, String detail);
}
