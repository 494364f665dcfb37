package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which tables may be joined with which, and by what kind of join, so that outer joins give what
/// they give in the order in which they were written.
final class JoinRules {

    private final List<OuterJoin> joins;

    JoinRules(List<OuterJoin> joins) {
        this.joins = joins;
    }

    /// @param join that is carried out here, or null for an inner join
    /// @param isReversed whether its left side is the second one
    /// @param isUniqueInner whether the right side of a semi-join is made unique, for an inner join
    record Choice(@Nullable OuterJoin join, boolean isReversed, boolean isUniqueInner) {}

    private static final Choice INNER = new Choice(null, false, false);

    /// Null if these two may not be joined.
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
                // The right side is being joined with a stranger: fine only below a left join
                // that keeps it in step.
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

    /// Nothing may come between the sides of a full join.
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

    /// Whether the outer join is not yet done, nor out of reach.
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

    /// The right side was made unique and joined already.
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

    /// Whether an outer join ties these two, though no condition may.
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

    /// Tables whose rows may be handed to a join of `tables`, because it will be the right side of
    /// a join with them anyway.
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
