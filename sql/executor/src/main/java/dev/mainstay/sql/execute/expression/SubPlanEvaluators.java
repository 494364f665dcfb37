package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.NestedArrayBuilder;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Compiles subqueries in expressions. PostgreSQL's counterpart is `nodeSubplan.c`.
final class SubPlanEvaluators {

    private SubPlanEvaluators() {}

    /// The key under which all uses of an uncorrelated subquery find its one result.
    private record Uncorrelated(int plan) {}

    /// The key under which all uses of an EXISTS with an alternative find their [Runs].
    private record Alternatives(int plan) {}

    private static final class Runs {
        final int stateVersion;
        long count;

        Runs(int stateVersion) {
            this.stateVersion = stateVersion;
        }
    }

    /// A subquery without arguments runs once, wherever the plan has copied it to. The recheck of a
    /// locked row must see the same result as the scan, also of `random()` or SKIP LOCKED.
    static Evaluator compile(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        return subPlan.test() == null && subPlan.arguments().isEmpty()
                ? compiler.execution.shared(
                        new Uncorrelated(subPlan.plan()),
                        Evaluator.class,
                        () -> evaluator(subPlan, compiler))
                : evaluator(subPlan, compiler);
    }

    private static Evaluator evaluator(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        return switch (subPlan.kind()) {
            case EXISTS -> exists(subPlan, compiler);
            case EXPR -> new SubPlanResult(subPlan, compiler, SubPlanEvaluators::single);
            case ARRAY, NESTED_ARRAY -> array(subPlan, compiler);
            case ANY, ALL ->
                    subPlan.isHashed()
                            ? HashedSubPlan.compile(subPlan, compiler)
                            : new ComparedSubPlan(subPlan, compiler);
            case ROW_COMPARE -> new ComparedSubPlan(subPlan, compiler);
            case CTE -> throw new AssertionError("not an expression: " + subPlan);
        };
    }

    private static Evaluator exists(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        var correlated = new SubPlanResult(subPlan, compiler, rows -> rows.next() != null);
        var alternative = subPlan.alternative();
        if (alternative == null) {
            return correlated;
        }
        var hashed = compiler.compile(alternative.hashed());
        var env = compiler.execution.env();
        var runs =
                compiler.execution.shared(
                        new Alternatives(subPlan.plan()),
                        Runs.class,
                        () -> new Runs(env.stateVersion()));
        // The hash table is filled once, so it answers only under the first role and settings.
        return (left, right) ->
                runs.count++ < alternative.runs() || env.stateVersion() != runs.stateVersion
                        ? correlated.value(left, right)
                        : (Object) hashed.isTrue(left, right);
    }

    private static @Nullable Object single(Rows rows) {
        var row = rows.next();
        if (row == null) {
            return null;
        }
        var value = row[0];
        if (rows.next() != null) {
            throw tooMany();
        }
        return value;
    }

    static SqlException tooMany() {
        return new SqlException(
                SqlState.CARDINALITY_VIOLATION,
                "more than one row returned by a subquery used as an expression");
    }

    private static Evaluator array(Expr.SubPlan subPlan, ExpressionCompiler compiler) {
        var elementType = compiler.type(compiler.type(subPlan.type()).element());
        return subPlan.kind() == Expr.SubLinkKind.NESTED_ARRAY
                ? new SubPlanResult(subPlan, compiler, rows -> nest(rows, elementType))
                : new SubPlanResult(subPlan, compiler, rows -> collect(rows, elementType));
    }

    private static PgArray collect(Rows rows, PgType elementType) {
        var values = new ArrayList<@Nullable Object>();
        for (var row = rows.next(); row != null; row = rows.next()) {
            values.add(row[0]);
        }
        return PgArray.of(elementType, values.toArray());
    }

    private static PgArray nest(Rows rows, PgType elementType) {
        var arrays = new NestedArrayBuilder(elementType);
        for (var row = rows.next(); row != null; row = rows.next()) {
            arrays.add(row[0]);
        }
        return arrays.build();
    }
}
