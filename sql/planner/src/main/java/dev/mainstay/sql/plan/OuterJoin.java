package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.List;

/// A LEFT, FULL, SEMI or ANTI join, with the tables that must be joined on either side before it.
/// PostgreSQL's `SpecialJoinInfo`, with the same rules.
final class OuterJoin {

    final Query.JoinKind kind;

    /// All tables on the sides as written.
    final long left;

    final long right;

    /// The smallest sets of tables that the two sides must contain.
    long minLeft;

    long minRight;

    /// Whether the condition is never true for a left row that another outer join has nulled.
    boolean isStrict;

    /// Whether a higher condition references both sides, so that joins above may not move below
    /// this one.
    boolean delaysUpper;

    /// Whether this anti-join was reduced from an outer join whose right columns are still needed.
    boolean producesNulls;

    /// For SEMI, the join's equalities if its condition consists only of such; else empty.
    List<Clause> equalities = List.of();

    OuterJoin(Query.JoinKind kind, long left, long right) {
        this.kind = kind;
        this.left = left;
        this.right = right;
        this.minLeft = left;
        this.minRight = right;
    }

    /// Shrinks the sides to the tables that the condition and the lower joins require.
    ///
    /// @param seen the tables that the condition references
    /// @param strict the tables for which the condition is strict
    /// @param inner the tables below that take part in inner joins
    void reduce(long seen, long strict, long inner, List<OuterJoin> below, QueryLevel level) {
        isStrict = TableSets.overlap(strict, left);
        if (kind == Query.JoinKind.FULL) {
            isStrict = false;
            return;
        }
        minLeft = seen & left;
        minRight = (seen | inner) & right;
        for (var other : below) {
            reduce(seen, strict, other);
        }
        for (var placeholder : level.placeholders()) {
            if (TableSets.contains(right, placeholder.tables())) {
                minRight |= placeholder.tables();
            }
        }
        minLeft = minLeft == 0 ? left : minLeft;
        minRight = minRight == 0 ? right : minRight;
    }

    private void reduce(long seen, long strict, OuterJoin other) {
        long whole = other.left | other.right;
        if (other.kind == Query.JoinKind.FULL) {
            minLeft |= TableSets.overlap(left, whole) ? whole : 0;
            minRight |= TableSets.overlap(right, whole) ? whole : 0;
            return;
        }
        boolean isExists = kind != Query.JoinKind.LEFT;
        if (TableSets.overlap(left, other.right)
                && TableSets.overlap(seen, other.right)
                && (isExists || !TableSets.overlap(strict, other.minRight))) {
            minLeft |= whole;
        }
        if (TableSets.overlap(right, other.right)
                && (TableSets.overlap(seen, other.right)
                        || !TableSets.overlap(seen, other.minLeft)
                        || isExists
                        || other.kind != Query.JoinKind.LEFT
                        || !other.isStrict
                        || other.delaysUpper)) {
            minRight |= whole;
        }
    }
}
