package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.LevelShift;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites `EXISTS (SELECT FROM t WHERE t.a = outer.a)` as `outer.a IN (SELECT t.a FROM t)`, which
/// can be hashed once. The two differ only in that IN may be NULL where EXISTS is false.
/// PostgreSQL's counterpart is `convert_EXISTS_to_ANY`.
final class ExistsAsIn {
    private final Query rewritten = new Query();
    private final List<Expr> tests = new ArrayList<>();

    private ExistsAsIn() {}

    /// Returns null if the subquery equates nothing with the outer row. The result may still have
    /// other outer references.
    static Expr.@Nullable SubLink of(Query query) {
        return query.where == null
                        || !query.groupBy.isEmpty()
                        || !SemiJoinConversion.isOnlyWhere(query)
                ? null
                : new ExistsAsIn().rewrite(query, query.where);
    }

    private Expr.@Nullable SubLink rewrite(Query query, Expr where) {
        var rest = new ArrayList<Expr>();
        for (var part : SemiJoinConversion.parts(where, new ArrayList<>())) {
            boolean isTaken =
                    part instanceof Expr.OperatorCall call
                            && (take(call) || take(OperatorFamilies.commuted(call)));
            if (!isTaken) {
                rest.add(part);
            }
        }
        rewritten.range.addAll(query.range);
        rewritten.from = query.from;
        rewritten.hasSubLinks = query.hasSubLinks;
        rewritten.where = Simplifier.conjunction(rest);
        return tests.isEmpty()
                ? null
                : new Expr.SubLink(
                        Expr.SubLinkKind.ANY,
                        Simplifier.conjunction(tests),
                        rewritten,
                        Oids.BOOL,
                        -1,
                        0);
    }

    /// Moves `outer = inner` into the test, and returns whether the condition has that form.
    private boolean take(Expr.@Nullable OperatorCall call) {
        if (call == null
                || call.kind() != OperatorForm.PLAIN
                || !HashedOperators.canHash(call.operator())) {
            return false;
        }
        var outer = call.arguments().getFirst();
        var inner = call.arguments().getLast();
        if (!hasColumn(outer, true)
                || hasColumn(outer, false)
                || hasColumn(inner, true)
                || ExprTree.contains(
                        call,
                        part ->
                                part instanceof Expr.SubLink
                                        || part instanceof Expr.AggregateCall
                                        || part instanceof Expr.Grouping)) {
            return false;
        }
        rewritten.targets.add(new Query.Target(inner, "key", 0, false, 0, 0, 0));
        var column =
                new Expr.Param(-rewritten.targets.size(), true, inner.type(), inner.typmod(), 0);
        tests.add(
                call.with()
                        .type(Oids.BOOL)
                        .arguments(List.of(LevelShift.raise(outer, -1), column))
                        .location(0)
                        .build());
        return true;
    }

    private static boolean hasColumn(Expr expression, boolean isOuter) {
        return ExprTree.contains(
                expression,
                part -> part instanceof Expr.Var column && (column.levelsUp() > 0) == isOuter);
    }
}
