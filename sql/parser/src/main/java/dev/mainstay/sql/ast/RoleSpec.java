package dev.mainstay.sql.ast;

import org.jspecify.annotations.Nullable;

/// A role name, or a keyword such as CURRENT_USER. `rolename` is set for `NAMED` only.
public record RoleSpec(Type roletype, @Nullable String rolename, int location) {

    public enum Type {
        NAMED,
        CURRENT_ROLE,
        CURRENT_USER,
        SESSION_USER,
        PUBLIC
    }

    /// Returns the role as error messages show it.
    public String text() {
        return rolename != null ? rolename : roletype.name().toLowerCase(java.util.Locale.ROOT);
    }
}
