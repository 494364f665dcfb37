package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// What a [JoinTree] says, without its order: which tables there are, which conditions tie them,
/// and which outer joins limit the order.
final class JoinGraph {

    final QueryLevel level;
    final List<OuterJoin> outerJoins = new ArrayList<>();
    final EquivalenceClasses classes;
    final long tables;

    /// Conditions that are the same for all rows.
    final List<Expr> oneTimeFilters = new ArrayList<>();

    private final Map<Long, List<Clause>> filters = new HashMap<>();
    private final List<Clause> joinClauses = new ArrayList<>();

    /// The tables of each region: the whole, then every side that an outer join can null.
    private final List<Long> regions = new ArrayList<>();

    private final List<OuterEquality> outerEqualities = new ArrayList<>();
    private final Strictness strictness;

    /// An outer join's `outside = inside`: a constant outside is one inside as well.
    private record OuterEquality(
            Expr outside, int region, Expr.OperatorCall condition, int inner) {}

    /// @param all tables of a part of the tree
    /// @param inner those that inner joins tie together
    private record Part(long all, long inner) {}

    /// Where conditions stand: `below` is the join that they belong to, if it is an outer one.
    private record ConditionScope(int region, long all, boolean isNullable) {}

    JoinGraph(QueryLevel level, JoinTree tree) {
        this.level = level;
        this.classes = new EquivalenceClasses(level);
        this.strictness = new Strictness(level);
        this.tables = visit(tree, region(tree), false).all();
        propagateConstants();
        for (var known : List.copyOf(classes.all())) {
            derive(known);
        }
    }

    List<Clause> filters(long table) {
        return filters.getOrDefault(table, List.of());
    }

    List<Clause> joinClauses() {
        return joinClauses;
    }

    private int region(JoinTree tree) {
        regions.add(level.bits(tree));
        return regions.size() - 1;
    }

    private Part visit(JoinTree tree, int region, boolean isNullable) {
        return switch (tree) {
            case JoinTree.Leaf leaf -> new Part(level.bits(leaf.entry()), 0);
            case JoinTree.Inner inner -> {
                long all = 0;
                long tied = 0;
                for (var item : inner.items()) {
                    var part = visit(item, region, isNullable);
                    all |= part.all();
                    tied |= part.inner();
                }
                var scope = new ConditionScope(region, all, isNullable);
                for (var condition : JoinTree.parts(inner.conditions())) {
                    distribute(condition, scope);
                }
                yield new Part(all, inner.items().size() > 1 ? all : tied);
            }
            case JoinTree.Outer outer -> outer(outer, region, isNullable);
        };
    }

    private Part outer(JoinTree.Outer tree, int region, boolean isNullable) {
        boolean isSemi = tree.kind() == Query.JoinKind.SEMI;
        boolean isFull = tree.kind() == Query.JoinKind.FULL;
        var leftRegion = isFull ? region(tree.left()) : region;
        var rightRegion = isSemi ? region : region(tree.right());
        var left = visit(tree.left(), leftRegion, isNullable || isFull);
        var right = visit(tree.right(), rightRegion, isNullable || !isSemi);
        var conditions = JoinTree.parts(tree.conditions());
        long seen = 0;
        for (var condition : conditions) {
            seen |= level.bits(condition);
        }
        long all = left.all() | right.all();
        long inner = left.inner() | right.inner();
        var join = new OuterJoin(tree.kind(), left.all(), right.all());
        join.reduce(seen, strictness.nonNullableTables(conditions), inner, outerJoins, level);
        if (isSemi) {
            join.equalities = equalities(conditions, join);
            var scope = new ConditionScope(region, all, isNullable);
            conditions.forEach(condition -> distribute(condition, scope));
        } else {
            for (var condition : conditions) {
                distribute(condition, join, region, rightRegion);
            }
        }
        outerJoins.add(join);
        join.producesNulls = tree.isNullable();
        return new Part(all, inner);
    }

    /// The comparisons of a semi-join by which the right side may be made unique beforehand; none
    /// if there is another condition about both sides.
    private List<Clause> equalities(List<Expr> conditions, OuterJoin join) {
        var equalities = new ArrayList<Clause>();
        for (var condition : conditions) {
            var clause = new Clause(level, condition, join.left | join.right, 0, 0, null);
            if (TableSets.contains(join.right, clause.referenced)) {
                continue;
            }
            if (!clause.joins(join.left, join.right)
                    || VolatilityCheck.isVolatile(condition)
                    || OperatorFamilies.equalityFamily(((Expr.OperatorCall) condition).operator())
                            == 0) {
                return List.of();
            }
            equalities.add(clause);
        }
        return equalities;
    }

    /// A condition of WHERE or of an inner join.
    private void distribute(Expr condition, ConditionScope scope) {
        long seen = level.bits(condition);
        if (seen == 0) {
            // Without FROM there is one row, and no table that could ask for each.
            if (!scope.isNullable()
                    && (scope.all() == 0 || !VolatilityCheck.isVolatile(condition))) {
                oneTimeFilters.add(condition);
            } else {
                // Outer joins in this place must not move above one around it, and take it along.
                add(new Clause(level, condition, delay(scope.all(), true).tables(), 0, 0, null));
            }
            return;
        }
        var delay = delay(seen, true);
        if (delay.nullable() == 0 && classes.add(condition, scope.region())) {
            return;
        }
        add(new Clause(level, condition, delay.tables(), 0, delay.nullable(), null));
    }

    /// A condition of an outer join. One about the right side alone restricts that side.
    private void distribute(Expr condition, OuterJoin join, int outside, int inside) {
        long seen = level.bits(condition);
        boolean isFull = join.kind == Query.JoinKind.FULL;
        if (seen != 0 && !isFull && TableSets.contains(join.right, seen)) {
            distribute(condition, new ConditionScope(inside, join.right, true));
            return;
        }
        var delay = delay(seen, false);
        long tables = join.minLeft | join.minRight;
        long kept = isFull ? join.left | join.right : join.left;
        var clause = new Clause(level, condition, tables, kept, delay.nullable(), null);
        joinClauses.add(clause);
        // Asked below an outer join inside, it would turn rows into nulls, which it may accept.
        if (!isFull
                && !TableSets.overlap(delay.nullable(), join.right)
                && clause.joins(join.left, join.right)
                && OperatorFamilies.equalityFamily(((Expr.OperatorCall) condition).operator())
                        != 0) {
            boolean isLeftOutside = TableSets.contains(join.left, clause.left);
            outerEqualities.add(
                    new OuterEquality(
                            clause.operand(isLeftOutside ? 0 : 1),
                            outside,
                            (Expr.OperatorCall) condition,
                            inside));
        }
    }

    private record Delay(long tables, long nullable) {}

    /// A condition on rows that an outer join below may null has to wait for that join.
    private Delay delay(long seen, boolean isFilter) {
        long tables = seen;
        long nullable = 0;
        boolean grows = true;
        while (grows) {
            grows = false;
            for (var join : outerJoins) {
                boolean isFull = join.kind == Query.JoinKind.FULL;
                if (join.kind == Query.JoinKind.SEMI
                        || !(TableSets.overlap(tables, join.minRight)
                                || (isFull && TableSets.overlap(tables, join.minLeft)))) {
                    continue;
                }
                long needed = join.minLeft | join.minRight;
                if (!TableSets.contains(tables, needed)) {
                    tables |= needed;
                    grows = true;
                }
                nullable |= join.minRight | (isFull ? join.minLeft : 0);
                join.delaysUpper |= isFilter && !isFull && TableSets.overlap(tables, join.minLeft);
            }
        }
        return new Delay(tables, nullable & seen);
    }

    private void add(Clause clause) {
        if (TableSets.isSingle(clause.tables)) {
            var own = level.expanded(clause.expression);
            var filter =
                    own.equals(clause.expression)
                            ? clause
                            : new Clause(level, own, clause.tables, 0, 0, clause.source);
            filters.computeIfAbsent(clause.tables, _ -> new ArrayList<>()).add(filter);
        } else {
            joinClauses.add(clause);
        }
    }

    private void propagateConstants() {
        boolean grows = true;
        while (grows) {
            grows = false;
            for (var mirror : List.copyOf(outerEqualities)) {
                var known = classes.constant(mirror.outside(), mirror.region());
                if (known != null) {
                    outerEqualities.remove(mirror);
                    grows = true;
                    var sides = mirror.condition().arguments();
                    boolean isFirst = sides.getFirst().equals(mirror.outside());
                    var inside = isFirst ? sides.getLast() : sides.getFirst();
                    classes.propagateConstant(mirror.condition(), inside, known, mirror.inner());
                }
            }
        }
    }

    /// What follows for single tables, and with a constant for all.
    private void derive(EquivalenceClass known) {
        var constant = known.constant();
        if (constant == null) {
            for (int i = 0; i < known.members.size(); i++) {
                var member = known.members.get(i);
                for (int j = 0; j < i; j++) {
                    var other = known.members.get(j);
                    if (other.tables() == member.tables() && TableSets.isSingle(member.tables())) {
                        derive(known, known.equal(other, member));
                        break;
                    }
                }
            }
            return;
        }
        for (var member : known.members) {
            if (!member.equals(constant)) {
                derive(known, known.equal(member, constant));
            }
        }
    }

    private void derive(EquivalenceClass known, Expr condition) {
        long seen = level.bits(condition);
        if (seen == 0) {
            var simple = Simplifier.simplify(level.planning.context, condition);
            if (known.region == 0) {
                oneTimeFilters.add(simple);
            } else {
                // Where a member is: the region as a whole may be joined only above its outer join.
                add(new Clause(level, simple, someTables(known), 0, 0, known));
            }
        } else {
            add(new Clause(level, condition, seen, 0, 0, known));
        }
    }

    private long someTables(EquivalenceClass known) {
        return known.members.stream()
                .mapToLong(EquivalenceClass.Member::tables)
                .filter(tables -> tables != 0)
                .findFirst()
                .orElse(regions.get(known.region));
    }

    /// The conditions that can be asked when these two sides meet, and not before.
    List<Clause> between(long a, long b) {
        var found = new ArrayList<Clause>();
        long both = a | b;
        for (var clause : joinClauses) {
            if (TableSets.contains(both, clause.tables)
                    && !TableSets.contains(a, clause.tables)
                    && !TableSets.contains(b, clause.tables)) {
                found.add(clause);
            }
        }
        long left = a & ~hidden(a);
        long right = b & ~hidden(b);
        for (var known : classes.all()) {
            for (var condition : known.between(left, right)) {
                found.add(new Clause(level, condition, both, 0, 0, known));
            }
        }
        return found;
    }

    /// Of some joined tables those whose columns are gone, because it was only asked whether there
    /// is a partner among them.
    long hidden(long tables) {
        long hidden = 0;
        for (var join : outerJoins) {
            boolean isExists = join.kind == Query.JoinKind.SEMI || join.kind == Query.JoinKind.ANTI;
            if (isExists
                    && !join.producesNulls
                    && TableSets.contains(tables, join.right | join.minLeft)) {
                hidden |= join.right;
            }
        }
        return hidden;
    }

    /// Whether an anti-join of these has the right side's columns, all null.
    boolean producesNulls(Path left, Path right) {
        for (var join : outerJoins) {
            if (join.producesNulls
                    && TableSets.contains(left.tables(), join.minLeft)
                    && TableSets.contains(right.tables(), join.minRight)) {
                return true;
            }
        }
        return false;
    }

    /// Whether a condition ties these sides, so that joining them early makes sense.
    boolean areConnected(long a, long b) {
        for (var clause : joinClauses) {
            if (TableSets.overlap(clause.referenced, a)
                    && TableSets.overlap(clause.referenced, b)) {
                return true;
            }
        }
        for (var known : classes.all()) {
            boolean isLeft = false;
            boolean isRight = false;
            for (var member : known.members) {
                isLeft |= TableSets.overlap(member.tables(), a);
                isRight |= TableSets.overlap(member.tables(), b);
            }
            if (isLeft && isRight && known.constant() == null) {
                return true;
            }
        }
        return false;
    }
}
