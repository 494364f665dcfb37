package dev.mainstay.sql.table.write;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.row.RowCodec;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.ScanProjection;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.RowId;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The row that a statement has written last, for the system columns of RETURNING. All writers of
/// the statement share one instance. Belongs to the statement's thread.
///
/// A row's `xmin` is the revision of its commit, which RETURNING cannot know. So a statement that
/// returns `xmin` stores a value in its rows: the lowest revision that the commit can get. That
/// value lies above the `xmin` of all earlier versions of the row, and below that of later ones.
public final class LastWrite {
    private final Transaction transaction;
    private boolean storesXmin;
    private byte[] key = {};
    private StoredValue row = new StoredValue(key, 0, 0);

    /// Whether PostgreSQL would leave the transaction's id in the row's `xmax`.
    private boolean hasXmax;

    private LastWrite(Transaction transaction) {
        this.transaction = transaction;
    }

    public static LastWrite of(Execution execution) {
        return execution.shared(
                LastWrite.class, LastWrite.class, () -> new LastWrite(execution.transaction()));
    }

    /// Returns the function that appends the system columns to the row which a step has just
    /// written, as far as RETURNING reads them: see [Plan.Modify#WRITTEN_SYSTEM_COLUMNS].
    public UnaryOperator<@Nullable Object[]> forReturning(Plan.Modify plan) {
        int first = plan.table().columns().size() + 1;
        if (!readsFrom(plan.returning(), first)) {
            return written -> written;
        }
        var attributes = Plan.Modify.WRITTEN_SYSTEM_COLUMNS;
        int[] used =
                IntStream.range(0, attributes.size())
                        .filter(i ->
                                plan.returning().stream()
                                        .anyMatch(one -> LargeValues.uses(one, 0, first + i)))
                        .toArray();
        for (int i : used) {
            if (attributes.get(i) == ScanProjection.XMIN) {
                storesXmin = true;
            }
        }
        return written -> {
            @Nullable Object[] longer = Arrays.copyOf(written, first + attributes.size());
            for (int i : used) {
                longer[first + i] = value(attributes.get(i));
            }
            return longer;
        };
    }

    /// Returns whether an expression reads the written row at or behind a column.
    public static boolean readsFrom(List<Expr> expressions, int column) {
        for (var expression : expressions) {
            if (ExprTree.contains(
                    expression,
                    part ->
                            part instanceof Expr.Slot slot
                                    && slot.input() == 0
                                    && slot.column() >= column)) {
                return true;
            }
        }
        return false;
    }

    private Object value(int attribute) {
        return switch (attribute) {
            case TidLookup.CTID -> RowId.of(key, row.value(), row.offset());
            case ScanProjection.XMIN ->
                    ScanProjection.xmin(row.value(), row.offset(), row.revision());
            default -> hasXmax ? nextRevision() : 0L;
        };
    }

    private long nextRevision() {
        try (var view = transaction.store().open()) {
            return (view.position().revision() + 1) & 0xFFFF_FFFFL;
        }
    }

    /// Notes an inserted or updated row, and returns the value to store for it.
    byte[] put(TableLayout table, byte[] rowKey, byte[] encoded) {
        var value =
                storesXmin && table.codec() instanceof RowCodec
                        ? RowCodec.withXmin(encoded, nextRevision())
                        : encoded;
        key = rowKey;
        row = new StoredValue(value, 0, 0);
        hasXmax = false;
        return value;
    }

    /// Notes that ON CONFLICT has locked and updated the row of the last [#put].
    public void markUpserted() {
        hasXmax = true;
    }

    public void deleted(byte[] rowKey, StoredValue version) {
        key = rowKey;
        row = version;
        hasXmax = true;
    }
}
