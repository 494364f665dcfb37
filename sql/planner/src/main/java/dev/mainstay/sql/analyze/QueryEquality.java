package dev.mainstay.sql.analyze;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.FromItem;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Compares subqueries regardless of where they were written, so that `GROUP BY (SELECT …)` matches
/// the same subquery in the select list.
final class QueryEquality {

    private QueryEquality() {}

    /// Returns `expression` with each subquery replaced by an equal subquery of `like`, so that
    /// `equals` can match the two.
    static Expr withSharedSubqueries(Expr expression, Expr like) {
        var known = new ArrayList<Query>();
        ExprTree.all(like, Expr.SubLink.class, link -> known.add(link.query()));
        return known.isEmpty() ? expression : withSharedSubqueries(expression, known);
    }

    private static Expr withSharedSubqueries(Expr expression, List<Query> known) {
        var inner = ExprTree.map(expression, child -> withSharedSubqueries(child, known));
        if (inner instanceof Expr.SubLink link) {
            for (var query : known) {
                if (areEqual(query, link.query())) {
                    return link.withQuery(query);
                }
            }
        }
        return inner;
    }

    private static boolean areEqual(Query a, Query b) {
        return a.equals(b)
                || (a.command == Query.Command.SELECT
                        && b.command == Query.Command.SELECT
                        && haveEqualSources(a, b)
                        && haveEqualClauses(a, b)
                        && areEqual(a.targets, b.targets, QueryEquality::areEqual));
    }

    private static boolean haveEqualSources(Query a, Query b) {
        return areEqual(a.range, b.range, QueryEquality::areEqual)
                && areEqual(a.from, b.from, QueryEquality::areEqual)
                && areEqual(a.ctes, b.ctes, QueryEquality::areEqual)
                && a.isRecursive == b.isRecursive
                && java.util.Objects.equals(a.setOperation, b.setOperation);
    }

    private static boolean haveEqualClauses(Query a, Query b) {
        return areEqual(a.where, b.where)
                && a.groupBy.equals(b.groupBy)
                && a.groupingSets.equals(b.groupingSets)
                && areEqual(a.having, b.having)
                && areEqual(a.windows, b.windows, QueryEquality::areEqual)
                && a.distinct.equals(b.distinct)
                && a.isDistinctOn == b.isDistinctOn
                && a.orderBy.equals(b.orderBy)
                && areEqual(a.offset, b.offset)
                && areEqual(a.limit, b.limit)
                && a.isWithTies == b.isWithTies
                && a.rowMarks.equals(b.rowMarks);
    }

    private static boolean areEqual(@Nullable Expr a, @Nullable Expr b) {
        if (a == null || b == null) {
            return a == null && b == null;
        }
        return ExpressionEquality.areEqual(a, b);
    }

    private static <T> boolean areEqual(List<T> a, List<T> b, BiPredicate<T, T> test) {
        if (a.size() != b.size()) {
            return false;
        }
        for (int i = 0; i < a.size(); i++) {
            if (!test.test(a.get(i), b.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean areEqual(Query.Target a, Query.Target b) {
        return areEqual(a.expression(), b.expression())
                && a.name().equals(b.name())
                && a.group() == b.group()
                && a.isJunk() == b.isJunk();
    }

    private static boolean areEqual(Query.Cte a, Query.Cte b) {
        return a.name().equals(b.name())
                && a.columns().equals(b.columns())
                && a.isRecursive() == b.isRecursive()
                && areEqual(a.query(), b.query());
    }

    private static boolean areEqual(Query.Window a, Query.Window b) {
        return a.partitionBy().equals(b.partitionBy())
                && a.orderBy().equals(b.orderBy())
                && a.mode() == b.mode()
                && a.start() == b.start()
                && a.end() == b.end()
                && a.exclusion() == b.exclusion()
                && areEqual(a.startOffset(), b.startOffset())
                && areEqual(a.endOffset(), b.endOffset());
    }

    private static boolean areEqual(FromItem a, FromItem b) {
        if (!(a instanceof FromItem.Join x) || !(b instanceof FromItem.Join y)) {
            return a.equals(b);
        }
        return x.kind() == y.kind()
                && x.entry() == y.entry()
                && areEqual(x.left(), y.left())
                && areEqual(x.right(), y.right())
                && areEqual(x.condition(), y.condition());
    }

    private static boolean areEqual(RangeEntry a, RangeEntry b) {
        if (!a.alias().equals(b.alias()) || !a.columns().equals(b.columns())) {
            return false;
        }
        return switch (a) {
            case RangeEntry.Table _, RangeEntry.CteReference _ -> a.equals(b);
            case RangeEntry.Subquery x ->
                    b instanceof RangeEntry.Subquery y
                            && x.view() == y.view()
                            && areEqual(x.query(), y.query());
            case RangeEntry.Join x ->
                    b instanceof RangeEntry.Join y
                            && x.kind() == y.kind()
                            && areEqual(
                                    x.expressions(), y.expressions(), ExpressionEquality::areEqual);
            case RangeEntry.Function x ->
                    b instanceof RangeEntry.Function y
                            && x.hasOrdinality() == y.hasOrdinality()
                            && x.widths().equals(y.widths())
                            && x.ownNames().equals(y.ownNames())
                            && areEqual(x.calls(), y.calls(), ExpressionEquality::areEqual);
            case RangeEntry.Values x ->
                    b instanceof RangeEntry.Values y
                            && areEqual(
                                    x.rows(),
                                    y.rows(),
                                    (one, other) ->
                                            areEqual(one, other, ExpressionEquality::areEqual));
        };
    }
}
