package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A [JoinTree] taken apart: its tables, the conditions that connect them, and the outer joins that
/// restrict the join order. PostgreSQL's counterpart is `deconstruct_jointree` in `initsplan.c`.
final class JoinGraph {

    final QueryLevel level;
    final List<OuterJoin> outerJoins = new ArrayList<>();
    final EquivalenceClasses classes;
    final long tables;

    /// Conditions that reference no table and become a one-time filter.
    final List<Expr> oneTimeFilters = new ArrayList<>();

    /// The filters that [OrRestrictions] has derived from each join condition.
    final Map<Expr, List<Expr>> impliedFilters = new HashMap<>();

    private final Map<Long, List<Clause>> filters = new HashMap<>();
    private final List<Clause> joinClauses = new ArrayList<>();

    /// The tables of each region. Region 0 is the whole tree, and every nullable side of an outer
    /// join is another.
    private final List<Long> regions = new ArrayList<>();

    private final List<OuterEquality> outerEqualities = new ArrayList<>();
    private final Strictness strictness;

    /// The value with which a policy equates a column.
    private final Map<PolicyColumn, Expr> fixedByPolicy = new HashMap<>();

    private record PolicyColumn(Expr column, int family, int region) {}

    /// An outer join's `outside = inside`. If `outside` equals a constant, so does `inside` in
    /// every matching row.
    private record OuterEquality(
            Expr outside, int region, Expr.OperatorCall condition, int inner) {}

    /// @param all the tables of a subtree
    /// @param inner those of them that take part in an inner join
    private record Part(long all, long inner) {}

    /// Where a condition was written: its region, the tables in scope, and whether an outer join
    /// above can null them.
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
            case JoinTree.Leaf(int entry) -> {
                addPolicies(entry, region, isNullable);
                yield new Part(level.bits(entry), 0);
            }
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

    private void addPolicies(int entry, int region, boolean isNullable) {
        for (var condition : level.policies.of(entry)) {
            if (!isNullable
                    && level.bits(condition) == 0
                    && !VolatilityCheck.isVolatile(condition)) {
                oneTimeFilters.add(condition);
            } else {
                var clause = new Clause(level, condition, level.bits(entry), 0, 0, null);
                clause.isPolicy = true;
                filters.computeIfAbsent(clause.tables, _ -> new ArrayList<>()).add(clause);
                equate(clause, region);
            }
        }
    }

    /// Adds a policy's `tenant = value` to the equivalence classes, so that the value also filters
    /// the tables that are joined by this column. The policy stays a filter of its own table.
    private void equate(Clause policy, int region) {
        if ((policy.left == 0) != (policy.right == 0)) {
            var column = policy.operand(policy.left == 0 ? 1 : 0);
            if (Simplifier.withoutRelabel(column) instanceof Expr.Var
                    && classes.add(policy.expression, region)) {
                int family =
                        OperatorFamilies.equalityFamily(
                                ((Expr.OperatorCall) policy.expression).operator());
                fixedByPolicy.put(
                        new PolicyColumn(column, family, region),
                        policy.operand(policy.left == 0 ? 0 : 1));
            }
        }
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

    /// Returns the equalities by which a semi-join's right side can be made unique beforehand.
    /// Empty if another condition references the left side.
    private List<Clause> equalities(List<Expr> conditions, OuterJoin join) {
        var equalities = new ArrayList<Clause>();
        for (var condition : conditions) {
            var clause = new Clause(level, condition, join.left | join.right, 0, 0, null);
            if (TableSets.contains(join.right, clause.referenced)) {
                continue;
            }
            if (!clause.joins(join.left, join.right)
                    || VolatilityCheck.isVolatile(condition)
                    || !OperatorFamilies.isTransitive(((Expr.OperatorCall) condition).operator())) {
                return List.of();
            }
            equalities.add(clause);
        }
        return equalities;
    }

    /// Files a condition of WHERE or of an inner join as a one-time filter, an equivalence or a
    /// clause.
    private void distribute(Expr condition, ConditionScope scope) {
        long seen = level.bits(condition);
        if (seen == 0) {
            // Without FROM there is one row, and no scan that could evaluate the condition.
            if (!scope.isNullable()
                    && (scope.all() == 0 || !VolatilityCheck.isVolatile(condition))) {
                oneTimeFilters.add(condition);
            } else {
                // The outer joins in this scope must not move above an enclosing one and take the
                // condition along.
                add(new Clause(level, condition, delay(scope.all(), true).tables(), 0, 0, null));
            }
            return;
        }
        var inFirstBlock = scope.isNullable() ? null : TidMatcher.oneTimeFilter(condition, level);
        if (inFirstBlock != null) {
            oneTimeFilters.add(inFirstBlock);
        }
        var delay = delay(seen, true);
        if (delay.nullable() == 0 && classes.add(condition, scope.region())) {
            return;
        }
        add(new Clause(level, condition, delay.tables(), 0, delay.nullable(), null));
        if (delay.nullable() == 0) {
            var implied = OrRestrictions.of(condition, level);
            implied.forEach(
                    filter -> add(new Clause(level, filter, level.bits(filter), 0, 0, null)));
            if (!implied.isEmpty()) {
                impliedFilters.put(condition, implied);
            }
        }
    }

    /// Files the ON condition of an outer join. A condition on the right side alone filters that
    /// side.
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
        // Pushed below an inner outer join, the condition would turn rows into nulls, which it may
        // accept.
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

    /// Returns the tables that a condition must wait for: it cannot be evaluated below an outer
    /// join that may null its columns.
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

    /// Derives filters from a class: between members of the same table or, if the class has a
    /// constant, for every member.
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
            // A second filter beside the policy's is worth its cost only for a literal.
            var own =
                    fixedByPolicy.get(
                            new PolicyColumn(member.expression(), known.family, known.region));
            boolean isImplied =
                    own != null
                            && (own.equals(constant.expression())
                                    || !(constant.expression() instanceof Expr.Const));
            if (!member.equals(constant) && !isImplied) {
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
                // Attach it to a member's tables: the whole region may be joined only above its
                // outer join.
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

    /// Returns the conditions that can first be evaluated at the join of these two sides.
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

    /// Returns those of the joined tables whose columns are gone, because they were the right side
    /// of a semi-join or anti-join.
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

    /// Returns whether an anti-join of these paths must produce the right side's columns as NULLs.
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

    /// Returns whether a join condition connects these sides, so that joining them early makes
    /// sense.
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
