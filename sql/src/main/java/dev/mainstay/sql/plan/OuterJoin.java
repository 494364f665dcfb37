package dev.mainstay.sql.plan;

import dev.mainstay.sql.query.Query;
import java.util.List;

/// A join that is not free to move: LEFT, FULL, SEMI or ANTI, and which tables must be joined on
/// either side before it. (PostgreSQL's `SpecialJoinInfo`, by the same rules.)
final class OuterJoin {

    final Query.JoinKind kind;

    /// All tables on the sides as written.
    final long left;

    final long right;

    /// Those that the join cannot do without.
    long minLeft;

    long minRight;

    /// Whether the condition is never true for a left row that another outer join made of nulls.
    boolean isStrict;

    /// A condition further up sees both sides: joins above may not slip below this one.
    boolean delaysUpper;

    /// An anti-join that was an outer one, whose right columns are still asked for.
    boolean producesNulls;

    /// For SEMI: the right operands, if the whole condition is a list of equalities; else empty.
    List<Clause> equalities = List.of();

    OuterJoin(Query.JoinKind kind, long left, long right) {
        this.kind = kind;
        this.left = left;
        this.right = right;
        this.minLeft = left;
        this.minRight = right;
    }

    /// Reduces what must be joined first to what the condition and the joins below ask for.
    ///
    /// @param seen tables in the condition
    /// @param strict tables without which the condition is not true
    /// @param inner tables below that are joined by inner joins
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
