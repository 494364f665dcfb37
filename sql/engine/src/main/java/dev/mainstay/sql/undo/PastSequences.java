package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.service.Sequences;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.Set;

/// Keeps sequences from giving out the values of rows that have come back.
record PastSequences(UndoContext context, CatalogView past) {

    /// Returns the sequences that the columns of a table own.
    static List<Relation> owned(CatalogView catalog, Relation table) {
        return catalog.relationsMentioning(table.oid()).stream()
                .filter(one -> one.sequence() != null && one.sequence().ownerTable() == table.oid())
                .toList();
    }

    /// Gives a new sequence the position of a past one.
    void restore(Relation old, Relation now) {
        var then = state(old);
        sequences().set(now.oid(), then.last(), then.isCalled());
    }

    /// Moves each sequence that fills a table past the values that it had given out.
    void advanceAll(Relation old, Relation now) {
        var today = context.today();
        var before = new SequenceUses(past, old);
        var after = new SequenceUses(today, now);
        for (var sequence : before.ofTable()) {
            var successor = UndoContext.counterpart(sequence, past, today);
            if (successor != null && successor.sequence() != null) {
                advance(successor, state(sequence));
            }
        }
        for (var column : UndoContext.columns(now)) {
            var source = PastRows.source(old, now, column);
            if (source != null) {
                var former = before.ofColumn(source.name());
                after.ofColumn(column.name()).stream()
                        .filter(one -> !former.contains(UndoContext.counterpart(one, today, past)))
                        .forEach(one -> advanceReplacement(one, former, now, column));
            }
        }
    }

    /// Advances a sequence that did not fill the column at that time.
    private void advanceReplacement(
            Relation sequence, Set<Relation> former, Relation table, Column column) {
        former.forEach(one -> advance(sequence, state(one)));
        if (former.isEmpty()
                && Set.of(Oids.INT2, Oids.INT4, Oids.INT8)
                        .contains(context.today().baseOid(column.type()))) {
            var definition = requireNonNull(sequence.sequence());
            var query =
                    "SELECT pg_catalog.%s(%s) FROM %s"
                            .formatted(
                                    definition.increment() > 0 ? "max" : "min",
                                    IdentifierQuoting.quote(column.name()),
                                    UndoContext.name(context.today(), table));
            context.statements()
                    .run(
                            query,
                            row -> {
                                if (row[0] instanceof Number last) {
                                    advance(
                                            sequence,
                                            new Sequences.State(last.longValue(), 0, true));
                                }
                            });
        }
    }

    /// Gives a sequence a position, unless the sequence is past that position.
    private void advance(Relation now, Sequences.State then) {
        var definition = requireNonNull(now.sequence());
        var today = sequences().state(now.oid());
        boolean isBehind =
                then.last() == today.last()
                        ? then.isCalled() && !today.isCalled()
                        : (today.last() < then.last()) == (definition.increment() > 0);
        if (isBehind && !definition.isCycling()) {
            sequences().set(now.oid(), then.last(), then.isCalled());
        }
    }

    private Sequences.State state(Relation old) {
        return context.under(past, () -> sequences().state(old.oid()));
    }

    private Sequences sequences() {
        return context.env().engine().sequences();
    }
}
