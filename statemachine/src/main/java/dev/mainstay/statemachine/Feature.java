package dev.mainstay.statemachine;

/// Something that a node of an older build would refuse or misread, with the format that introduces
/// it. A feature may be used once the group's format has reached that number: see
/// `ReplicatedStore.allows`. The number of a released feature never changes.
///
/// A constant is deleted, with the code that waits for it, once every release that may run beside
/// this build knows the feature. That holds for all of format 5.
public enum Feature {
    /// Release 0.5 would end a session of the JDBC driver that arrives with this state.
    PORTABLE_LOGINS(6, "moving the defaults of a session"),

    /// Release 0.5 knows a key only as the id of its commit, which all roles share.
    KEYS_OF_ROLES(6, "a second idempotency key in one transaction"),

    /// Release 0.5 cannot apply the command `Fork`.
    FORK_GAPS(6, "a gap in the positions after a promotion"),

    OUTCOME_SINCE(6, "a definition that calls ha.outcome with two arguments"),

    /// Release 0.5 ignores the binding of a stored call of an operator or of an extension's
    /// function.
    GENERIC_BINDINGS(6, "a new overload of a polymorphic operator or of an extension's function"),

    /// Release 0.5 would drop the letter from an ACL that it changes.
    HISTORY_PRIVILEGE(6, "the privilege HISTORY");

    /// The newest format that this build reads. A new feature takes this number until a build with
    /// it is released; the first feature after a release raises it.
    public static final int NEWEST_FORMAT = 6;

    private final int format;
    private final String description;

    /// @param description the subject of the error "… cannot be used until the upgrade is finished"
    Feature(int format, String description) {
        this.format = format;
        this.description = description;
    }

    public int format() {
        return format;
    }

    public String description() {
        return description;
    }
}
