package dev.mainstay.server.movein;

import java.util.List;

/// One thing that holds on a server, and that pg_dump leaves out: a role, one of its attributes, a
/// membership, a setting, or a property of the database. Two servers agree on a rule if its value
/// is the same.
///
/// @param name as the report shows it, such as `password of role ann`; `--leave-out` takes it
/// @param roles the roles that the rule changes in all databases; for a membership, the member and
///   the group. Empty if the rule holds only in the moved database
/// @param set the statements that make the rule hold on the target
/// @param unset the statements that remove the rule from the target
record Rule(String name, List<String> roles, String value, String set, String unset) {

    /// Returns the name of the rule that a role exists.
    static String ofRole(String role) {
        return "role " + shown(role);
    }

    /// Quotes a name that could be confused with the words around it.
    static String shown(String name) {
        return name.matches("[\\w$]+") ? name : SqlConnection.identifier(name);
    }

    /// Returns the name alone, because the rest may hold a password.
    @Override
    public String toString() {
        return name;
    }
}
