package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInOperators;

/// Decides which operators a hash table can evaluate.
public final class HashedOperators {

    private HashedOperators() {}

    /// Returns true for PostgreSQL's hashable operators, and for each `=` of a btree. PostgreSQL
    /// joins the latter by merging, but all our ordered types have a hash function.
    public static boolean canHash(int operator) {
        var found = BuiltInOperators.of(operator);
        return found != null
                && (found.canHash()
                        || (found.name().equals("=")
                                && found.commutator() != 0
                                && OperatorFamilies.isEquality(operator)));
    }
}
