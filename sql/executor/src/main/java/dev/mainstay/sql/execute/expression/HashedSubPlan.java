package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.KeySet;
import dev.mainstay.sql.plan.HashedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates `x IN (select …)` and `(x, y) IN (select …)` by a hash table of the subquery's rows.
final class HashedSubPlan implements Evaluator {

    /// The multiple of `work_mem` that stays on the heap. It is larger than that of a hash join,
    /// because a spilled key costs a read for each lookup.
    private static final int WORK_FACTOR = 8;

    private final Table table;
    private final Evaluator[] keys;
    private final @Nullable Object[] key;

    /// The key under which all copies of the expression, such as those in the scans of partitions,
    /// find one table.
    private record SharedTable(int plan) {}

    private HashedSubPlan(Expr.SubPlan subPlan, List<Pair> pairs, ExpressionCompiler compiler) {
        assert subPlan.arguments().isEmpty() : subPlan;
        table =
                compiler.execution.shared(
                        new SharedTable(subPlan.plan()),
                        Table.class,
                        () -> new Table(subPlan, pairs, compiler));
        keys =
                pairs.stream()
                        .map(pair ->
                                HashKeys.widened(
                                        compiler.compile(pair.value()),
                                        pair.operator(),
                                        true,
                                        compiler.execution))
                        .toArray(Evaluator[]::new);
        key = new @Nullable Object[keys.length];
    }

    /// `value = column`, where `column` is a column of the subquery or a cast of one.
    private record Pair(Expr value, Expr column, int operator) {}

    static Evaluator compile(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        var pairs = new ArrayList<Pair>();
        return subPlan.kind() == Expr.SubLinkKind.ANY && split(subPlan.test(), pairs)
                ? new HashedSubPlan(subPlan, pairs, compiler)
                : new ComparedSubPlan(subPlan, compiler);
    }

    /// Splits a test into pairs. Returns false unless it is a conjunction of hashable equalities.
    private static boolean split(@Nullable Expr test, List<Pair> pairs) {
        return switch (test) {
            case Expr.Bool(var kind, var parts, _) when kind == Expr.BoolKind.AND -> {
                for (var part : parts) {
                    if (!split(part, pairs)) {
                        yield false;
                    }
                }
                yield true;
            }
            case Expr.OperatorCall call
                    when call.kind() == OperatorForm.PLAIN
                            && HashedOperators.canHash(call.operator()) ->
                    pairs.add(
                            new Pair(
                                    call.arguments().get(0),
                                    call.arguments().get(1),
                                    call.operator()));
            case null, default -> false;
        };
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        if (table.rows.isStale(left, right)) {
            table.fill();
        }
        if (table.complete.isEmpty() && table.withNulls.isEmpty()) {
            return false;
        }
        boolean hasNull = false;
        for (int i = 0; i < keys.length; i++) {
            key[i] = keys[i].value(left, right);
            hasNull |= key[i] == null;
        }
        if (!hasNull && table.complete.contains(key)) {
            return true;
        }
        boolean isUnknown =
                table.withNulls.mayContain(key) || (hasNull && table.complete.mayContain(key));
        return isUnknown ? null : false;
    }

    /// The subquery's rows.
    private static final class Table {
        final SubPlanRows rows;
        final KeySet complete;

        /// The rows that contain a NULL, which can make the result NULL.
        final KeySet withNulls;

        private final PlaceholderEvaluator subqueryRow = new PlaceholderEvaluator();
        private final Evaluator[] columns;

        Table(Expr.SubPlan subPlan, List<Pair> pairs, ExpressionCompiler compiler) {
            rows = new SubPlanRows(subPlan, compiler);
            columns = new Evaluator[pairs.size()];
            var equalities = new HashableEquality[columns.length];
            for (int i = 0; i < columns.length; i++) {
                columns[i] =
                        HashKeys.widened(
                                compiler.compileTest(subqueryRow, pairs.get(i).column()),
                                pairs.get(i).operator(),
                                false,
                                compiler.execution);
                equalities[i] = HashableEquality.of(pairs.get(i).operator(), compiler::type);
            }
            long limit = WORK_FACTOR * compiler.execution.memory().work();
            complete = new KeySet(equalities, limit);
            withNulls = new KeySet(equalities, limit);
            compiler.execution.onClose(complete::close);
            compiler.execution.onClose(withNulls::close);
        }

        void fill() {
            complete.close();
            withNulls.close();
            var found = rows.begin();
            @Nullable Object[] values = new @Nullable Object[columns.length];
            for (var row = found.next(); row != null; row = found.next()) {
                boolean hasNull = false;
                subqueryRow.content = row;
                for (int i = 0; i < columns.length; i++) {
                    values[i] = columns[i].value(Evaluator.NO_ROW, Evaluator.NO_ROW);
                    hasNull |= values[i] == null;
                }
                (hasNull ? withNulls : complete).add(values);
            }
        }
    }
}
