package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads [LargeValue]s for statements. A row that is locked, rewritten or indexed keeps these
/// references in place of its values, and an evaluator reads those that it reaches.
public final class LargeValues {

    private LargeValues() {}

    /// Returns the chunks of any row that a transaction has read.
    public static LargeValue.Chunks chunks(Transaction transaction) {
        return key -> chunk(transaction, key);
    }

    private static @Nullable ByteBuffer chunk(Transaction transaction, byte[] key) {
        var chunk = transaction.getNewest(key);
        chunk = chunk == null ? transaction.get(key) : chunk;
        if (chunk != null) {
            var value = chunk.value();
            return ByteBuffer.wrap(value, chunk.offset(), value.length - chunk.offset());
        }
        // The running statement has written the value, and given it up again.
        var own = transaction.getReplaced(key);
        if (own != null) {
            return ByteBuffer.wrap(own);
        }
        // The row is newer than the snapshot, and has been changed again since it was read.
        try (var view = transaction.store().open()) {
            var version = view.history().firstWrittenAfter(Key.wrap(key), 0);
            return version == null ? null : ByteBuffer.wrap(version.value());
        }
    }

    /// Returns whether an assignment only hands on the column's large value, as `SET v =
    /// coalesce($1, v)` may. The row then keeps its reference, as it does in PostgreSQL, and the
    /// value is neither stored nor sent to subscribers again.
    ///
    /// @param old what the locked row has in the column
    /// @param input the plan's input row, from which `value` was computed
    @SuppressWarnings("ReferenceEquality") // An equal value from elsewhere is a new one.
    public static boolean isKept(
            @Nullable Object old,
            @Nullable Object value,
            Plan.Modify plan,
            int attribute,
            @Nullable Object[] input) {
        if (!(old instanceof LargeValue) || value == null) {
            return false;
        }
        var read = Objects.requireNonNull(plan.recheck()).tables().getFirst();
        for (int i = 0; i < read.attributes().length; i++) {
            if (read.attributes()[i] == attribute && read.positions()[i] < input.length) {
                return input[read.positions()[i]] == value;
            }
        }
        return false;
    }

    /// Returns whether an expression reads a column of one of its inputs.
    public static boolean uses(Expr expression, int input, int column) {
        return ExprTree.contains(
                expression,
                part ->
                        part instanceof Expr.Slot slot
                                && slot.input() == input
                                && slot.column() == column);
    }
}
