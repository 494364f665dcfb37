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
        // Without its owner, as in another node's request. The leader reserves anew for a
        // definition that differs from the last one.
        var counted = sequence.withOwnerTable(0).withOwnerColumn(0).withIsIdentity(false);
        return new SequenceDefinition(relation.name(), relation.storage(), counted);
    }
}
