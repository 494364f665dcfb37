package dev.mainstay.sql.sequence;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;

/// What the leader needs to know about a sequence to allocate its values.
///
/// @param storage its storage number
record SequenceDefinition(String name, int storage, Relation.Sequence definition) {

    /// Extracts the definition. Fails with 42809 if the relation is not a sequence.
    static SequenceDefinition of(Relation relation) {
        var sequence = relation.sequence();
        if (sequence == null) {
            throw SqlErrors.wrongObjectType("\"" + relation.name() + "\" is not a sequence");
        }
        return new SequenceDefinition(relation.name(), relation.storage(), sequence);
    }
}
