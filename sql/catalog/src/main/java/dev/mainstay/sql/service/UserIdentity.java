package dev.mainstay.sql.service;

/// The roles under which a session runs: the session user, and the role whose privileges apply.
public interface UserIdentity {

    /// Returns the oid of the role whose privileges apply. It changes with SET ROLE and in SECURITY
    /// DEFINER functions. The role may have been dropped.
    int currentRole();

    int sessionRole();

    /// Returns the name that [#currentRole] has now, for display only.
    String currentUser();

    String sessionUser();

    /// Whether [#currentRole] has the privileges of this role.
    boolean isMemberOf(int role);

    boolean isSuperuser();

    /// Runs `work` with the privileges of a role. The work cannot switch to another role.
    void runAs(int role, Runnable work);

    /// Like [#runAs], as a security-restricted operation: for code that the statement's user did
    /// not ask to run. The work can leave nothing behind in the session. The search path is
    /// `pg_catalog, pg_temp` meanwhile. Only under the rules of PostgreSQL 15 does a caller with
    /// the privileges of `role` keep its own path.
    void runRestricted(int role, Runnable work);

    /// Throws 42501 inside [#runRestricted].
    ///
    /// @param what the refused action, such as `create temporary table`
    void checkNotRestricted(String what);
}
