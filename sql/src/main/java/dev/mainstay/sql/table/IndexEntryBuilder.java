package dev.mainstay.sql.table;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyBuilder;
import org.jspecify.annotations.Nullable;

/// Computes the values of one index from a row, and whether a partial index contains the row.
/// Belongs to one statement's thread.
final class IndexEntryBuilder {

    private final IndexKeys keys;
    private final int[] columns;
    private final @Nullable Evaluator[] expressions;
    private final @Nullable Evaluator predicate;

    IndexEntryBuilder(IndexKeys keys, Plan.RowRules rules, Execution execution) {
        this.keys = keys;
        var parts = keys.index().parts();
        columns = new int[parts.size()];
        expressions = new @Nullable Evaluator[parts.size()];
        var rule = rules.indexes().get(keys.index().oid());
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

    IndexKeys keys() {
        return keys;
    }

    boolean covers(@Nullable Object[] row) {
        return predicate == null || predicate.isTrue(row, Evaluator.NO_ROW);
    }

    @Nullable Object[] values(@Nullable Object[] row) {
        @Nullable Object[] values = new @Nullable Object[columns.length];
        for (int i = 0; i < columns.length; i++) {
            var expression = expressions[i];
            values[i] =
                    expression == null
                            ? row[columns[i] - 1]
                            : expression.value(row, Evaluator.NO_ROW);
        }
        return values;
    }

    /// Returns the stored key of a unique entry with these values.
    byte[] uniqueKey(KeyBuilder sink, @Nullable Object[] values) {
        sink.truncate(0);
        return keys.prefix(sink, values, values.length).toByteArray();
    }
}
