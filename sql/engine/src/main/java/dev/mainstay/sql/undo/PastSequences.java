package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.service.Sequences;
import java.util.List;
import java.util.stream.Stream;

/// Keeps sequences from giving out the values of rows that have come back.
record PastSequences(UndoContext context, CatalogView past) {

    /// Returns the sequences that the columns of a table own.
    static List<Relation> owned(CatalogView catalog, Relation table) {
        return catalog.relationsMentioning(table.oid()).stream()
                .filter(one -> one.sequence() != null && one.sequence().ownerTable() == table.oid())
                .toList();
    }

    /// Returns the sequences that give a column its values: that of its identity, or those that its
    /// default names.
    static List<Relation> feeding(CatalogView catalog, Relation table, Column column) {
        var ofIdentity =
                owned(catalog, table).stream()
                        .filter(one -> requireNonNull(one.sequence()).isIdentity())
                        .filter(one ->
                                requireNonNull(one.sequence()).ownerColumn() == column.number());
        var ofDefault =
                table.references().stream()
                        .filter(use -> use.dependent() == column.number())
                        .filter(use -> use.catalog() == BuiltInObjects.CLASS_RELATION)
                        .flatMap(use -> Stream.ofNullable(catalog.relation(use.object())))
                        .filter(one -> one.sequence() != null);
        return Stream.concat(ofIdentity, ofDefault).toList();
    }

    /// Gives a new sequence the position of a past one.
    void restore(Relation old, Relation now) {
        var then = state(old);
        sequences().set(now.oid(), then.last(), then.isCalled());
    }

    /// Like [#restore], but only if the sequence has been set back since.
    void advance(Relation old, Relation now) {
        var definition = requireNonNull(now.sequence());
        var then = state(old);
        var today = sequences().state(now.oid());
        boolean isBehind =
                then.last() == today.last()
                        ? !today.isCalled()
                        : (today.last() < then.last()) == (definition.increment() > 0);
        if (isBehind && then.isCalled() && !definition.isCycling()) {
            sequences().set(now.oid(), then.last(), true);
        }
    }

    private Sequences.State state(Relation old) {
        return context.under(past, () -> sequences().state(old.oid()));
    }

    private Sequences sequences() {
        return context.env().engine().sequences();
    }
}
