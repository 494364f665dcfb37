package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// A sequence as whoever counts it needs to know it.
///
/// @param storage its storage number
record SequenceDefinition(String name, int storage, Relation.Sequence definition) {

    /// 42809 if it is none.
    static SequenceDefinition of(Relation relation) {
        var sequence = relation.sequence();
        if (sequence == null) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE, "\"" + relation.name() + "\" is not a sequence");
        }
        return new SequenceDefinition(relation.name(), relation.storage(), sequence);
    }
}
