package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.plan.IndexBoundValues;
import dev.mainstay.sql.plan.LikePrefix;
import dev.mainstay.sql.plan.tree.IndexCondition;
import dev.mainstay.sql.plan.tree.IndexCondition.Operand;
import dev.mainstay.sql.plan.tree.IndexCondition.Strategy;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Zone;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The keys that conditions allow for one index column, as bytes that follow those of the earlier
/// columns. `end` is exclusive. No range has the column's NULLs.
public record IndexRange(byte[] begin, byte[] end) {
    private static final IndexRange EMPTY = new IndexRange(new byte[] {(byte) 0xFF}, new byte[0]);

    public boolean isEmpty() {
        return Arrays.compareUnsigned(begin, end) >= 0;
    }

    public IndexRange intersect(IndexRange other) {
        return new IndexRange(
                Arrays.compareUnsigned(begin, other.begin) > 0 ? begin : other.begin,
                Arrays.compareUnsigned(end, other.end) < 0 ? end : other.end);
    }

    /// Returns the smallest range that contains both ranges.
    private IndexRange span(IndexRange other) {
        return new IndexRange(
                Arrays.compareUnsigned(begin, other.begin) < 0 ? begin : other.begin,
                Arrays.compareUnsigned(end, other.end) > 0 ? end : other.end);
    }

    /// Computes the ranges of the index column at `position`.
    public record Column(IndexKeys keys, int position, Zone zone) {
        /// @param values the values of the condition's expressions
        public IndexRange of(IndexCondition condition, @Nullable Object[] values) {
            if (values.length > 0 && values[0] == null) {
                return EMPTY;
            }
            return switch (condition) {
                case IndexCondition.Search _, IndexCondition.Nearest _, IndexCondition.Skip _ ->
                        throw new AssertionError("no range of a btree: " + condition);
                case IndexCondition.Comparison c when c.isAny() ->
                        any(c, (PgArray) Objects.requireNonNull(values[0]));
                case IndexCondition.Comparison c ->
                        compared(c.strategy(), List.of(c.operand()), values);
                case IndexCondition.RowComparison c -> compared(c.strategy(), c.operands(), values);
                case IndexCondition.NullTest _ -> keys.nonNullRange();
                case IndexCondition.Prefix c ->
                        prefixed(LikePrefix.bounds(c, Objects.requireNonNull(values[0])));
            };
        }

        private IndexRange any(IndexCondition.Comparison comparison, PgArray array) {
            var range = EMPTY;
            for (var element : array.elements()) {
                Interrupts.check();
                if (element != null) {
                    range =
                            range.span(
                                    compared(
                                            comparison.strategy(),
                                            List.of(comparison.operand()),
                                            new Object[] {element}));
                }
            }
            return range;
        }

        private IndexRange compared(
                Strategy strategy, List<Operand> operands, @Nullable Object[] values) {
            var range = keys.nonNullRange();
            if (strategy.isLowerBound()) {
                range = range.intersect(bound(operands, values, true, strategy.isInclusive()));
            }
            if (strategy.isUpperBound()) {
                range = range.intersect(bound(operands, values, false, strategy.isInclusive()));
            }
            return range;
        }

        /// A bound ends before a NULL, and after a value that its column cannot hold exactly.
        private IndexRange bound(
                List<Operand> operands,
                @Nullable Object[] values,
                boolean isLower,
                boolean isInclusive) {
            var sink = new KeyBuilder();
            for (int i = 0; i < values.length; i++) {
                var value = values[i];
                if (value == null) {
                    return side(sink, isLower, true);
                }
                var operand = operands.get(i);
                var nearest =
                        IndexBoundValues.nearest(
                                value, operand.type(), operand.columnType(), isLower, zone);
                keys.column(sink, position + i, nearest.value());
                if (nearest.order() != 0) {
                    return side(sink, isLower, nearest.isWithin(isLower, isInclusive));
                }
            }
            return side(sink, isLower, isInclusive);
        }

        private IndexRange prefixed(LikePrefix.Bounds bounds) {
            var range = side(encoded(bounds.begin()), true, true);
            return bounds.end() == null
                    ? range
                    : range.intersect(side(encoded(bounds.end()), false, false));
        }

        private KeyBuilder encoded(Expr.Const bound) {
            var sink = new KeyBuilder();
            keys.column(sink, position, bound.value());
            return sink;
        }

        /// Returns the keys above or below an encoded value.
        private IndexRange side(KeyBuilder value, boolean isLower, boolean isInclusive) {
            var key = value.toByteArray();
            return isLower != keys.index().parts().get(position).isDescending()
                    ? new IndexRange(
                            isInclusive ? key : keys.endOfValue(key), keys.nonNullRange().end)
                    : new IndexRange(
                            keys.nonNullRange().begin, isInclusive ? keys.endOfValue(key) : key);
        }
    }
}
