package dev.mainstay.sql.table.layout;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Computes the values of one index from a row, and whether a partial index contains the row.
/// Belongs to one statement's thread.
public final class IndexEntryBuilder {

    private final IndexKeys keys;
    private final Plan.@Nullable IndexRule rule;
    private final int[] columns;
    private final @Nullable Evaluator[] expressions;
    private final @Nullable Evaluator predicate;

    public IndexEntryBuilder(IndexKeys keys, Plan.RowRules rules, Execution execution) {
        this.keys = keys;
        var parts = keys.index().parts();
        columns = new int[parts.size()];
        expressions = new @Nullable Evaluator[parts.size()];
        rule = rules.indexes().get(keys.index().oid());
        for (int i = 0; i < columns.length; i++) {
            columns[i] = parts.get(i).column();
            var expression = rule == null ? null : rule.parts().get(i);
            if (expression != null) {
                expressions[i] = Evaluators.compile(expression, execution);
            } else if (columns[i] == 0) {
                throw new AssertionError("no rule for index " + keys.index().name());
            }
        }
        var condition = rule == null ? null : rule.predicate();
        predicate = condition == null ? null : Evaluators.compile(condition, execution);
    }

    public IndexKeys keys() {
        return keys;
    }

    /// Returns whether an UPDATE has left all columns alone that the index reads.
    @SuppressWarnings("ReferenceEquality") // `now` began as a copy of `before`
    public boolean hasSameInputs(@Nullable Object[] before, @Nullable Object[] now) {
        for (int i = 0; i < before.length; i++) {
            if (before[i] != now[i] && reads(i) && !isKnownSame(before[i], now[i])) {
                return false;
            }
        }
        return true;
    }

    /// Does not read a large value only to compare it with the value that replaces it.
    private static boolean isKnownSame(@Nullable Object before, @Nullable Object now) {
        if (before instanceof LargeValue large && !large.isRead()) {
            return large.equals(now);
        }
        return TableLayout.isSame(before, now);
    }

    /// Returns whether the index needs the column at this position of the row.
    public boolean reads(int position) {
        for (int i = 0; i < columns.length; i++) {
            if (columns[i] == position + 1
                    || (rule != null && reads(rule.parts().get(i), position))) {
                return true;
            }
        }
        return (keys.included() != null && keys.included().columns().contains(position + 1))
                || (rule != null && reads(rule.predicate(), position));
    }

    private static boolean reads(@Nullable Expr expression, int position) {
        return expression != null && LargeValues.uses(expression, 0, position);
    }

    /// Returns the expressions and the predicate of the index.
    public List<Expr> expressions() {
        var all = new ArrayList<Expr>();
        if (rule != null) {
            rule.parts().stream().filter(Objects::nonNull).forEach(all::add);
            Optional.ofNullable(rule.predicate()).ifPresent(all::add);
        }
        return all;
    }

    public boolean covers(@Nullable Object[] row) {
        return predicate == null || predicate.isTrue(row, Evaluator.NO_ROW);
    }

    public @Nullable Object[] values(@Nullable Object[] row) {
        @Nullable Object[] values = new @Nullable Object[columns.length];
        for (int i = 0; i < columns.length; i++) {
            var expression = expressions[i];
            values[i] =
                    expression == null
                            ? LargeValue.resolve(row[columns[i] - 1])
                            : expression.value(row, Evaluator.NO_ROW);
        }
        return values;
    }

    /// Returns a row's entries in ascending order; none if a partial index leaves the row out.
    public List<IndexKeys.Entry> entries(byte[] rowKey, @Nullable Object[] row) {
        return covers(row) ? keys.entries(values(row), rowKey, row) : List.of();
    }

    /// Returns the stored key of a unique entry with these values.
    public byte[] uniqueKey(KeyBuilder sink, @Nullable Object[] values) {
        sink.truncate(0);
        return keys.checked(keys.prefix(sink, values, values.length));
    }
}
