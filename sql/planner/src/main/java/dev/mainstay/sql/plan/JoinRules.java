package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides which sets of tables may be joined, and by what kind of join, so that reordering keeps
/// the result of outer joins. PostgreSQL's counterpart is `join_is_legal`.
final class JoinRules {

    private final List<OuterJoin> joins;

    JoinRules(List<OuterJoin> joins) {
        this.joins = joins;
    }

    /// @param join the outer join that is performed here, or null for an inner join
    /// @param isReversed whether its left side is the second argument
    /// @param isUniqueInner whether a semi-join is legal here only as an inner join with its right
    ///   side made unique
    record Choice(@Nullable OuterJoin join, boolean isReversed, boolean isUniqueInner) {}

    private static final Choice INNER = new Choice(null, false, false);

    /// Returns how to join these two sets, or null if that join is illegal.
    @Nullable Choice choose(long a, long b) {
        Choice choice = null;
        boolean mustBeLeft = false;
        for (var join : joins) {
            if (join.kind == Query.JoinKind.FULL && splitsFullJoin(join, a, b)) {
                return null;
            }
            if (!concerns(join, a, b)) {
                continue;
            }
            var match = match(join, a, b);
            if (match != null) {
                if (choice != null) {
                    return null;
                }
                choice = match;
            } else if (!(TableSets.overlap(a, join.minRight)
                    && TableSets.overlap(b, join.minRight))) {
                // The right side is being joined with an unrelated table. That is legal only as a
                // strict left join.
                if (join.kind != Query.JoinKind.LEFT || TableSets.overlap(a | b, join.minLeft)) {
                    return null;
                }
                mustBeLeft = true;
            }
        }
        if (mustBeLeft) {
            var own = choice == null ? null : choice.join();
            if (own == null || own.kind != Query.JoinKind.LEFT || !own.isStrict) {
                return null;
            }
        }
        return choice == null ? INNER : choice;
    }

    /// Returns whether the join would put another table between the sides of a full join.
    private static boolean splitsFullJoin(OuterJoin join, long a, long b) {
        long whole = join.left | join.right;
        long both = a | b;
        boolean isInside =
                TableSets.contains(join.left, both) || TableSets.contains(join.right, both);
        boolean isHere = (a == join.left && b == join.right) || (a == join.right && b == join.left);
        return TableSets.overlap(both, whole)
                && !isInside
                && !isHere
                && !isDone(join, a)
                && !isDone(join, b);
    }

    /// Returns whether the outer join is still pending and restricts a join of these sets.
    private static boolean concerns(OuterJoin join, long a, long b) {
        long both = a | b;
        if (!TableSets.overlap(join.minRight, both) || TableSets.contains(join.minRight, both)) {
            return false;
        }
        if (isDone(join, a) || isDone(join, b)) {
            return false;
        }
        return join.kind != Query.JoinKind.SEMI || !(isAbsorbed(join, a) || isAbsorbed(join, b));
    }

    private static boolean isDone(OuterJoin join, long side) {
        return TableSets.contains(side, join.minLeft | join.minRight);
    }

    /// Returns whether the semi-join's right side was already made unique and joined.
    private static boolean isAbsorbed(OuterJoin join, long side) {
        return TableSets.contains(side, join.right) && side != join.right;
    }

    private static @Nullable Choice match(OuterJoin join, long a, long b) {
        if (TableSets.contains(a, join.minLeft) && TableSets.contains(b, join.minRight)) {
            return new Choice(join, false, false);
        }
        if (TableSets.contains(b, join.minLeft) && TableSets.contains(a, join.minRight)) {
            return new Choice(join, true, false);
        }
        if (join.kind == Query.JoinKind.SEMI && !join.equalities.isEmpty()) {
            if (b == join.right) {
                return new Choice(join, false, true);
            }
            if (a == join.right) {
                return new Choice(join, true, true);
            }
        }
        return null;
    }

    /// Returns whether an outer join connects these two sets, even without a condition.
    boolean areConnected(long a, long b) {
        for (var join : joins) {
            if ((TableSets.contains(a, join.minLeft) && TableSets.contains(b, join.minRight))
                    || (TableSets.contains(b, join.minLeft)
                            && TableSets.contains(a, join.minRight))) {
                return true;
            }
        }
        return false;
    }

    /// Returns the tables that may parameterize a join of `tables`, because that join will be on
    /// the right side of an outer join with them anyway.
    long sources(long tables, long all) {
        long sources = 0;
        for (var join : joins) {
            if (TableSets.overlap(tables, join.minRight)
                    && !TableSets.overlap(tables, join.minLeft)) {
                sources |= all & ~join.minRight;
            }
        }
        return sources;
    }
}
