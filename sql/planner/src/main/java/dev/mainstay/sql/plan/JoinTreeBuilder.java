package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.RangeEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds a level's [JoinTree], and merges simple subqueries and views into the level. PostgreSQL's
/// counterpart is `pull_up_subqueries`.
final class JoinTreeBuilder {

    private final QueryLevel level;

    /// The number of outer joins around the item being built.
    private int outerJoins;

    /// The innermost explicit outer join around the item being built.
    private @Nullable Enclosing enclosing;

    private record Enclosing(Query.FromItem.Join join, NameScope scope) {}

    JoinTreeBuilder(QueryLevel level) {
        this.level = level;
    }

    /// @param isNullable whether the query is on the nullable side of an outer join
    JoinTree query(NameScope scope, boolean isNullable) {
        var items = items(scope, isNullable);
        var where = scope.query.where;
        return where == null
                ? items
                : new SemiJoinConversion(level, this).attach(items, scope, where, isNullable);
    }

    JoinTree items(NameScope scope, boolean isNullable) {
        var items = new ArrayList<JoinTree>(scope.query.from.size());
        for (var item : scope.equals(level.scope) ? level.wideJoins.from() : scope.query.from) {
            items.add(item(item, scope, isNullable));
        }
        return items.size() == 1 ? items.getFirst() : new JoinTree.Inner(items, List.of());
    }

    /// Builds the FROM items of a subquery that becomes the right side of a join, which must keep
    /// at least one table.
    JoinTree rightSide(NameScope scope, boolean isNullable) {
        outerJoins++;
        var items = items(scope, isNullable);
        outerJoins--;
        return items;
    }

    private JoinTree item(Query.FromItem item, NameScope scope, boolean isNullable) {
        return switch (item) {
            case Query.FromItem.Entry e ->
                    SampleCondition.attach(entry(e.entry() + scope.offset, isNullable), e, scope);
            case Query.FromItem.Join join -> {
                var tree = join(join, scope, isNullable);
                if (join.entry() != 0) {
                    level.setJoin(join.entry() + scope.offset, tree, isNullable);
                }
                yield tree;
            }
        };
    }

    private JoinTree join(Query.FromItem.Join join, NameScope scope, boolean isNullable) {
        var kind = join.kind();
        boolean nullsLeft = kind == Query.JoinKind.RIGHT || kind == Query.JoinKind.FULL;
        boolean nullsRight = kind == Query.JoinKind.LEFT || kind == Query.JoinKind.FULL;
        int around = outerJoins;
        var enclosed = enclosing;
        if (kind != Query.JoinKind.INNER) {
            outerJoins++;
            enclosing = new Enclosing(join, scope);
        }
        var left = item(join.left(), scope, isNullable || nullsLeft);
        var conditions = new ArrayList<JoinTree.Condition>();
        var lookup = kind == Query.JoinKind.LEFT ? lateralLookup(join, scope, conditions) : null;
        var right = lookup != null ? lookup : item(join.right(), scope, isNullable || nullsRight);
        outerJoins = around;
        enclosing = enclosed;
        var condition = join.condition();
        if (kind == Query.JoinKind.INNER) {
            var both = new JoinTree.Inner(List.of(left, right), List.of());
            return condition == null
                    ? both
                    : new SemiJoinConversion(level, this)
                            .attach(both, scope, condition, isNullable);
        }
        if (condition != null
                && kind != Query.JoinKind.FULL
                && ExprTree.contains(condition, Expr.SubLink.class::isInstance)) {
            // A condition on the nullable side alone is a filter of that side.
            var conversion = new SemiJoinConversion(level, this);
            if (nullsRight) {
                right = conversion.joins(right, scope, condition, true, conditions);
            } else {
                left = conversion.joins(left, scope, condition, true, conditions);
            }
        } else if (condition != null) {
            conditions.add(new JoinTree.Condition(scope, condition));
        }
        return kind == Query.JoinKind.RIGHT
                ? new JoinTree.Outer(Query.JoinKind.LEFT, right, left, conditions, false)
                : new JoinTree.Outer(kind, left, right, conditions, false);
    }

    /// Merges the right side of `a LEFT JOIN LATERAL (SELECT … FROM b WHERE b.x = a.x)`, whose
    /// WHERE becomes a condition of the join. Returns null if the right side has another form.
    private @Nullable JoinTree lateralLookup(
            Query.FromItem.Join join, NameScope scope, List<JoinTree.Condition> conditions) {
        if (!(join.right() instanceof Query.FromItem.Entry item)) {
            return null;
        }
        int entry = item.entry() + scope.offset;
        if (!(level.member(entry).entry() instanceof RangeEntry.Subquery source)
                || !source.isLateral()) {
            return null;
        }
        var query = source.query();
        var where = query.where;
        if (where == null
                || query.hasSubLinks
                || !canMerge(query, false, true)
                || level.planning.expansion.isTooLarge(query, scope)
                || LateralChecks.referencesOutside(query, join)
                || LateralChecks.referencesBesidesWhere(query)
                || TableReferences.of(query, scope).isVolatile()
                || !reserve(query)) {
            return null;
        }
        var inner = level.merge(query, scope);
        var tree = items(inner, true);
        level.setMerged(entry, inner, tree, true);
        conditions.add(new JoinTree.Condition(inner, where));
        return tree;
    }

    JoinTree entry(int entry, boolean isNullable) {
        if (!isNullable) {
            level.virtualColumns.markPresent(entry);
        }
        var member = level.member(entry);
        return switch (member.entry()) {
            case RangeEntry.Subquery e
                    when !level.isBarrier(entry)
                            && !level.wideJoins.isPart(entry)
                            && canMerge(e.query(), e.isLateral(), isNullable)
                            && !level.planning.expansion.isTooLarge(e.query(), member.scope())
                            && !(e.isLateral() && crossesOuterJoin(e.query(), member.scope()))
                            && reserve(e.query()) ->
                    merge(entry, e.query(), member.scope(), isNullable);
            case RangeEntry.CteReference e -> {
                var defining = member.scope().up(e.levelsUp());
                var query = CtePlanner.inlined(defining, e.name());
                if (query == null) {
                    yield new JoinTree.Leaf(entry);
                }
                if (canMerge(query, false, isNullable)
                        && !level.planning.expansion.isTooLarge(query, defining)
                        && reserve(query)) {
                    yield merge(entry, query, defining, isNullable);
                }
                level.replace(entry, CtePlanner.asSubquery(e, query), defining);
                yield new JoinTree.Leaf(entry);
            }
            default -> new JoinTree.Leaf(entry);
        };
    }

    /// Takes room for the tables of a subquery, which replace its own entry.
    private boolean reserve(Query subquery) {
        return level.wideJoins.reserve(WideJoins.tables(subquery.from) - 1);
    }

    private boolean crossesOuterJoin(Query lateral, NameScope scope) {
        var around = enclosing;
        boolean isInside =
                around != null
                        && around.scope().equals(scope)
                        && LateralChecks.referencesOutside(lateral, around.join());
        return isInside || LateralChecks.referencesOutsideOwnJoin(lateral);
    }

    private JoinTree merge(int entry, Query query, NameScope around, boolean isNullable) {
        var scope = level.merge(query, around);
        var tree = query(scope, isNullable);
        level.setMerged(entry, scope, tree, isNullable);
        return tree;
    }

    /// Returns whether the query only joins, filters and projects, so that it can be merged into
    /// the enclosing query. It may have only the row marks that the enclosing query pushed down.
    private boolean canMerge(Query query, boolean isLateral, boolean isNullable) {
        boolean isSimple =
                query.command == Query.Command.SELECT
                        && query.setOperation == null
                        && !query.hasAggregates
                        && !query.hasWindows
                        && !query.hasSetReturning
                        && query.groupBy.isEmpty()
                        && query.groupingSets.isEmpty()
                        && query.having == null
                        && query.distinct.isEmpty()
                        && query.orderBy.isEmpty()
                        && query.limit == null
                        && query.offset == null
                        && query.rowMarks.stream().allMatch(Query.RowMark::isPushedDown)
                        && query.ctes.isEmpty();
        if (!isSimple || (isNullable && (isLateral || query.from.isEmpty()))) {
            return false;
        }
        // The single row of a SELECT without FROM matters when the other side of an outer join is
        // empty.
        if (query.from.isEmpty() && (query.where != null || outerJoins > 0)) {
            return false;
        }
        // A grouping set makes one column null and keeps another, even if both stand for the same
        // expression. So the columns must stay apart.
        if (!level.scope.query.groupingSets.isEmpty()) {
            return false;
        }
        for (var target : query.targets) {
            boolean[] isVolatile = {false};
            QueryWalk.expression(
                    target.expression(),
                    (node, _) -> isVolatile[0] |= VolatilityCheck.isVolatileItself(node));
            if (isVolatile[0]) {
                return false;
            }
        }
        return true;
    }
}
