package dev.mainstay.sql.plan;

import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Estimates the costs of plan steps, like PostgreSQL's `costsize.c` and in its unit: reading one
/// page in sequence costs 1.
final class Costs {

    /// The penalty for a step that a setting has disabled. The step is still chosen if nothing else
    /// works.
    static final double DISABLED = 1e10;

    static final double TUPLE = 0.01;
    static final double INDEX_TUPLE = 0.005;
    static final double OPERATOR = 0.0025;
    static final double PAGE = 1.0;
    static final int PAGE_BYTES = 8192;

    private final PlanContext context;

    Costs(PlanContext context) {
        this.context = context;
    }

    boolean isEnabled(String setting) {
        return context.isEnabled(setting);
    }

    /// Returns the average width of a type's values.
    static int width(int type, int typmod) {
        return switch (type) {
            case Oids.BOOL, Oids.INTERNAL_CHAR -> 1;
            case Oids.INT2 -> 2;
            case Oids.INT4, Oids.OID, Oids.FLOAT4, Oids.DATE -> 4;
            case Oids.UUID, Oids.INTERVAL -> 16;
            case Oids.NAME -> 64;
            case Oids.VARCHAR, Oids.BPCHAR ->
                    typmod > 4 ? Math.min(32 + (typmod - 36) / 2, typmod) : 32;
            case Oids.TEXT, Oids.BYTEA, Oids.NUMERIC, Oids.JSONB, Oids.JSON -> 32;
            default -> 8;
        };
    }

    static int width(List<Expr> expressions) {
        int width = 0;
        for (var expression : expressions) {
            width += width(expression.type(), expression.typmod());
        }
        return width;
    }

    /// Returns the cost of evaluating an expression once.
    static double of(Expr expression) {
        double[] sum = {0};
        add(expression, sum);
        return sum[0];
    }

    /// Returns whether the node itself runs a subquery or a user-defined function.
    static boolean isExpensive(Expr node) {
        return node instanceof Expr.SubPlan
                || (ExprTree.function(node) != 0
                        && BuiltInProcedures.of(ExprTree.function(node)) == null);
    }

    private static void add(Expr expression, double[] sum) {
        switch (expression) {
            // Such a subquery runs once, not for each row.
            case Expr.SubPlan once
                    when once.arguments().isEmpty() && (once.test() == null || once.isHashed()) ->
                    sum[0] += once.isHashed() ? 2 * OPERATOR : 0;
            case Expr _ when isExpensive(expression) -> sum[0] += 100 * OPERATOR;
            case Expr.OperatorCall call when dimensions(call) > 0 ->
                    sum[0] += OPERATOR * (1 + dimensions(call) / 16.0);
            case Expr.FunctionCall _,
                    Expr.OperatorCall _,
                    Expr.CoerceViaText _,
                    Expr.RowCompare _ ->
                    sum[0] += OPERATOR;
            case Expr.ScalarArrayCall _ -> sum[0] += 5 * OPERATOR;

            default -> {}
        }
        ExprTree.each(expression, child -> add(child, sum));
    }

    /// Returns the declared dimensions of an operator's vectors, or 0.
    private static int dimensions(Expr.OperatorCall call) {
        var first = call.arguments().getFirst();
        return first.type() == Oids.VECTOR || first.type() == Oids.HALFVEC
                ? Math.max(0, Math.max(first.typmod(), call.arguments().getLast().typmod()))
                : 0;
    }

    static double of(List<Expr> expressions) {
        double sum = 0;
        for (var expression : expressions) {
            sum += of(expression);
        }
        return sum;
    }

    Plan.Cost project(Plan.Cost input, List<Expr> expressions) {
        return new Plan.Cost(
                input.startup(),
                input.total() + input.rows() * of(expressions),
                input.rows(),
                width(expressions));
    }

    Plan.Cost projectSet(Plan.Cost input, List<Expr> expressions) {
        double rows = Math.max(1, input.rows()) * 10;
        return new Plan.Cost(
                input.startup(),
                input.total() + input.rows() * of(expressions) + rows * TUPLE / 2,
                rows,
                width(expressions));
    }

    Plan.Cost filtered(Plan.Cost input, Expr condition) {
        return new Plan.Cost(
                input.startup(),
                input.total() + input.rows() * of(condition),
                Math.max(1, input.rows() / 3),
                input.width());
    }

    /// @param top how many of the first rows are kept, or null for all
    Plan.Cost sorted(Plan.Cost input, @Nullable Expr top) {
        double rows = Math.max(2, input.rows());
        double kept = Math.clamp(count(top, rows), 2, rows);
        double compare = 2 * OPERATOR;
        double startup =
                input.total()
                        + compare * rows * log2(kept < rows / 2 ? 2 * kept : rows)
                        + penalty("enable_sort");
        return new Plan.Cost(
                startup, startup + OPERATOR * input.rows(), input.rows(), input.width());
    }

    /// @param groups how many different values the presorted keys have
    Plan.Cost sortedIncrementally(Plan.Cost input, double groups) {
        // Groups differ in size, so the first one is taken to be larger than the average.
        double share = Math.min(1, 1.5 / groups);
        double each = 2 * OPERATOR * (1 + log2(Math.max(2, input.rows() * share)));
        double run = input.total() - input.startup() + input.rows() * each;
        return new Plan.Cost(
                input.startup() + run * share,
                input.startup() + run + input.rows() * OPERATOR,
                input.rows(),
                input.width());
    }

    double penalty(String setting) {
        return isEnabled(setting) ? 0 : DISABLED;
    }

    static double firstRow(Plan.Cost cost) {
        return fraction(cost, 1 / Math.max(1, cost.rows()));
    }

    /// Returns the cost of reading this fraction of the rows.
    static double fraction(Plan.Cost cost, double fraction) {
        return cost.startup() + (cost.total() - cost.startup()) * fraction;
    }

    static double log2(double value) {
        return Math.log(value) / Math.log(2);
    }

    private static double count(@Nullable Expr limit, double otherwise) {
        return limit instanceof Expr.Const known && known.value() instanceof Long count
                ? Math.max(0, count)
                : otherwise;
    }

    Plan.Cost limited(Plan.Cost input, @Nullable Expr offset, @Nullable Expr limit) {
        return limited(input, offset, limit, 0);
    }

    /// @param saved how much less a skipped row costs than a returned one
    Plan.Cost limited(Plan.Cost input, @Nullable Expr offset, @Nullable Expr limit, double saved) {
        double rows = Math.max(1, input.rows());
        double skipped = Math.min(rows, offset == null ? 0 : count(offset, rows / 10));
        double given = Math.min(rows - skipped, limit == null ? rows : count(limit, rows / 10));
        double each = (input.total() - input.startup()) / rows;
        double startup = input.startup() + Math.max(each - saved, Math.min(each, TUPLE)) * skipped;
        return new Plan.Cost(startup, startup + each * given, Math.max(1, given), input.width());
    }

    /// @param columns the number of keys and aggregates
    Plan.Cost grouped(Plan.Cost input, int columns, double groups, boolean isSorted) {
        double read = input.total() + input.rows() * OPERATOR * columns;
        if (isSorted) {
            double startup = input.startup() + (read - input.startup()) / groups;
            return new Plan.Cost(startup, read + groups * TUPLE, groups, input.width());
        }
        double startup = read + groups * TUPLE + penalty("enable_hashagg");
        return new Plan.Cost(startup, startup + groups * TUPLE, groups, input.width());
    }

    Plan.Cost unique(Plan.Cost input, int keys, double groups) {
        return new Plan.Cost(
                input.startup(),
                input.total() + input.rows() * OPERATOR * keys,
                groups,
                input.width());
    }

    /// @param partitions how many parts of the input are each read in full before their first row
    ///   is returned, or 0 if rows stream
    Plan.Cost windowed(Plan.Cost input, int calls, double partitions) {
        return new Plan.Cost(
                partitions == 0 ? input.startup() : fraction(input, 1 / partitions),
                input.total() + input.rows() * (TUPLE + OPERATOR * calls),
                input.rows(),
                input.width() + 8 * calls);
    }

    Plan.Cost merged(List<Plan> inputs) {
        var all = appended(inputs);
        double startup = inputs.stream().mapToDouble(input -> input.cost().startup()).sum();
        double total = all.total() + all.rows() * 2 * OPERATOR * log2(inputs.size());
        return new Plan.Cost(startup, total, all.rows(), all.width());
    }

    Plan.Cost appended(List<Plan> inputs) {
        double total = 0;
        double rows = 0;
        int width = 0;
        for (var input : inputs) {
            total += input.cost().total();
            rows += input.cost().rows();
            width = Math.max(width, input.cost().width());
        }
        double startup = inputs.isEmpty() ? 0 : inputs.getFirst().cost().startup();
        return new Plan.Cost(startup, total + rows * TUPLE / 2, rows, width);
    }

    Plan.Cost differing(Plan.Cost left, Plan.Cost right) {
        double total = left.total() + right.total() + (left.rows() + right.rows()) * OPERATOR;
        return new Plan.Cost(total, total, Math.max(1, left.rows() / 2), left.width());
    }
}
