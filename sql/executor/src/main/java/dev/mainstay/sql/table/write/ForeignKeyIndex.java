package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.type.Collator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The index of a referencing table that finds the children of a key best.
///
/// @param columns the columns of the foreign key
/// @param length how many of the index's first columns belong to the foreign key
record ForeignKeyIndex(IndexKeys keys, List<Integer> columns, int length) {

    /// Returns the index that begins with the most columns of the key, in any order, or null.
    static @Nullable ForeignKeyIndex find(TableLayout layout, Constraint key, Execution execution) {
        var columns = key.columns();
        var collators = collators(key, execution);
        // A child's period need not equal its parent's.
        var equal = key.hasPeriod() ? columns.subList(0, columns.size() - 1) : columns;
        ForeignKeyIndex best = null;
        for (var index : layout.table().indexes()) {
            int length =
                    (int)
                            index.parts().stream()
                                    .takeWhile(part ->
                                            equal.contains(part.column())
                                                    && hasEquality(
                                                            layout.table(),
                                                            part,
                                                            collators.get(
                                                                    columns.indexOf(
                                                                            part.column()))))
                                    .count();
            if (length == 0
                    || !index.isValid()
                    || (index.mayHaveStaleEntries() && index.hasExpressions())
                    || !hasAllChildren(layout.table(), index, columns, execution)) {
                continue;
            }
            var keys = layout.keys(index.oid());
            length = Math.min(length, keys.prefixColumns());
            if (length == 0) {
                continue;
            }
            var found = new ForeignKeyIndex(keys, columns, length);
            if (found.isComplete()) {
                return found;
            }
            // A shared first column of the primary key, such as a tenant, is seldom selective.
            boolean isBetter =
                    best == null
                            || length > best.length
                            || (length == best.length && best.keys.index().holdsRows());
            if (isBetter && !KeyVersions.isOutdated(index, execution.catalog())) {
                best = found;
            }
        }
        return best;
    }

    /// Returns, for each column of a foreign key, the collator by which the parent's index compares
    /// it.
    static List<Collator> collators(Constraint key, Execution execution) {
        var foreign = Objects.requireNonNull(key.foreign());
        var parent = execution.catalog().relation(foreign.table());
        var index = parent == null ? null : parent.index(key.index());
        var parts = index == null ? List.<Index.Part>of() : index.parts();
        var collators = new ArrayList<>(Collections.nCopies(foreign.columns().size(), Collator.C));
        for (var part : parts) {
            // All deterministic collators have the same equality.
            if (!part.collator().isDeterministic()) {
                collators.set(foreign.columns().indexOf(part.column()), part.collator());
            }
        }
        return collators;
    }

    /// Returns whether a key column's entries are equal exactly if the parent finds their values
    /// equal.
    private static boolean hasEquality(Relation table, Index.Part part, Collator parent) {
        var own = part.collator();
        return part.type() == table.column(part.column()).type()
                && own.isCurrent()
                && (own.isDeterministic() ? parent.isDeterministic() : own.equals(parent));
    }

    /// A partial index has all children if it leaves out only the NULLs of a key column.
    private static boolean hasAllChildren(
            Relation table, Index index, List<Integer> columns, Execution execution) {
        if (index.predicate() == null) {
            return true;
        }
        var rule = execution.env().engine().tableRules().of(table).indexes().get(index.oid());
        return rule != null
                && rule.predicate() instanceof Expr.NullTest test
                && test.isNot()
                && !test.isRow()
                && test.argument() instanceof Expr.Slot slot
                && columns.contains(slot.column() + 1);
    }

    /// Returns whether every entry with a key's prefix belongs to a child of that key.
    boolean isComplete() {
        var first = keys.index().parts().subList(0, length);
        return keys.index().isBtree()
                && columns.stream()
                        .allMatch(
                                column -> first.stream().anyMatch(part -> part.column() == column));
    }

    /// Returns the prefix of the entries of a key's children.
    byte[] prefix(@Nullable Object[] key) {
        @Nullable Object[] values = new @Nullable Object[length];
        for (int i = 0; i < length; i++) {
            values[i] = key[columns.indexOf(keys.index().parts().get(i).column())];
        }
        return keys.prefix(new KeyBuilder(), values, length).toByteArray();
    }
}
