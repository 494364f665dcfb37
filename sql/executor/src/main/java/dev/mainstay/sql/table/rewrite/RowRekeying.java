package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ConstraintViolations;
import dev.mainstay.sql.txn.KeyCursor;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.IntPredicate;

/// Copies the rows of a table under a new primary key, without encoding them again. Only the key's
/// columns, and those that have become NOT NULL, are decoded.
final class RowRekeying {
    private final TableLayout source;
    private final TableLayout target;
    private final Execution execution;
    private final List<Column> newlyNotNull;

    RowRekeying(TableLayout source, TableLayout target, Execution execution) {
        this.source = source;
        this.target = target;
        this.execution = execution;
        newlyNotNull =
                target.table().columns().stream()
                        .filter(one ->
                                one.isNotNull()
                                        && !one.isVirtual()
                                        && !source.table().column(one.number()).isNotNull())
                        .toList();
    }

    /// Returns whether a rewrite gives the table a new primary key, and has no other effect on the
    /// bytes of its rows.
    static boolean isEnough(Relation before, Relation after) {
        var key = after.rowIndex();
        var old = before.rowIndex();
        return key != null
                && (old == null || old.oid() != key.oid())
                && after.columns().stream().noneMatch(Column::isDropped)
                && nullable(before).equals(nullable(after));
    }

    private static List<Column> nullable(Relation table) {
        return table.columns().stream().map(Column::withoutNotNull).toList();
    }

    void run() {
        var transaction = execution.transaction();
        var entries = entries(execution);
        IntPredicate isWanted =
                position ->
                        entries.reads(position)
                                || newlyNotNull.contains(target.table().column(position + 1));
        try (var build = new IndexBuild(target, entries, execution)) {
            build.addAll(new DdlScan(source, false, isWanted, execution), this::encoder);
            // The error for a duplicate may show a large value.
            copyLargeValues();
            build.finish((key, value) -> target.decode(key, value, 0, transaction));
        }
    }

    private IndexEntryBuilder entries(Execution own) {
        return new IndexEntryBuilder(
                Objects.requireNonNull(target.primary()), Plan.RowRules.NONE, own);
    }

    private IndexBuild.Encoder encoder(Execution own) {
        var entries = entries(own);
        var sink = new KeyBuilder();
        return (stored, row, store) -> {
            for (var column : newlyNotNull) {
                if (row[column.number() - 1] == null) {
                    throw new ConstraintViolations(target, own).hasNulls(column);
                }
            }
            var value = valueOf(stored);
            target.codec().moveLargeValues(value, target.table().storage());
            store.accept(entries.uniqueKey(sink, entries.values(row)), value);
        };
    }

    private void copyLargeValues() {
        var transaction = execution.transaction();
        var from = LargeValue.prefix(source.table().storage());
        var to = LargeValue.prefix(target.table().storage());
        try (var chunks = transaction.scanNewest(from, IndexKeys.endOfPrefix(from))) {
            while (chunks.next()) {
                execution.checkCancelled();
                var key = chunks.key().clone();
                System.arraycopy(to, 0, key, 0, to.length);
                transaction.put(key, valueOf(chunks));
            }
        }
    }

    private static byte[] valueOf(KeyCursor stored) {
        return Arrays.copyOfRange(stored.value(), stored.valueOffset(), stored.value().length);
    }
}
