package dev.mainstay.sql.plan;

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

    private static final double DEFAULT_GROUPS = 200;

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

    private static void add(Expr expression, double[] sum) {
        switch (expression) {
            case Expr.FunctionCall _,
                    Expr.OperatorCall _,
                    Expr.CoerceViaText _,
                    Expr.RowCompare _ ->
                    sum[0] += OPERATOR;
            case Expr.ScalarArrayCall _ -> sum[0] += 5 * OPERATOR;
            case Expr.SubPlan _ -> sum[0] += 100 * OPERATOR;
            default -> {}
        }
        ExprTree.each(expression, child -> add(child, sum));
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
    Plan.Cost sorted(Plan.Cost input, int keys, @Nullable Expr top) {
        double rows = Math.max(2, input.rows());
        double kept = Math.clamp(count(top, rows), 2, rows);
        double compare = 2 * OPERATOR;
        double startup = input.total() + compare * rows * log2(kept < rows / 2 ? 2 * kept : rows);
        return new Plan.Cost(
                startup, startup + OPERATOR * input.rows(), input.rows(), input.width());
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
        double rows = Math.max(1, input.rows());
        double skipped = Math.min(rows, offset == null ? 0 : count(offset, rows / 10));
        double given = Math.min(rows - skipped, limit == null ? rows : count(limit, rows / 10));
        double each = (input.total() - input.startup()) / rows;
        return new Plan.Cost(
                input.startup() + each * skipped,
                input.startup() + each * (skipped + given),
                Math.max(1, given),
                input.width());
    }

    Plan.Cost grouped(Plan.Cost input, int keys, int aggregates, boolean isSorted) {
        double groups = keys == 0 ? 1 : Math.clamp(input.rows() / 10, 1, DEFAULT_GROUPS);
        double work = input.rows() * OPERATOR * (keys + aggregates);
        double startup = isSorted ? input.startup() : input.total() + work;
        return new Plan.Cost(startup, input.total() + work + groups * TUPLE, groups, input.width());
    }

    Plan.Cost unique(Plan.Cost input, int keys) {
        return new Plan.Cost(
                input.startup(),
                input.total() + input.rows() * OPERATOR * keys,
                Math.max(1, input.rows() / 10),
                input.width());
    }

    Plan.Cost windowed(Plan.Cost input, int calls) {
        return new Plan.Cost(
                input.startup(),
                input.total() + input.rows() * (TUPLE + OPERATOR * calls),
                input.rows(),
                input.width() + 8 * calls);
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

    Plan.Cost joined(Plan.Cost left, Plan.Cost right) {
        double rows = Math.max(1, left.rows() * right.rows() / 10);
        return new Plan.Cost(
                left.startup() + right.startup(),
                left.total() + left.rows() * right.total() + rows * TUPLE,
                rows,
                left.width() + right.width());
    }
}
