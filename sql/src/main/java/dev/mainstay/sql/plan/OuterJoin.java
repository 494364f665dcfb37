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
    long leastLeft;

    long leastRight;

    /// Whether the condition is never true for a left row that another outer join made of nulls.
    boolean isStrict;

    /// A condition further up sees both sides: joins above may not slip below this one.
    boolean delaysUpper;

    /// An anti-join that was an outer one, whose right columns are still asked for.
    boolean givesNulls;

    /// For SEMI: the right operands, if the whole condition is a list of equalities; else empty.
    List<Clause> equalities = List.of();

    OuterJoin(Query.JoinKind kind, long left, long right) {
        this.kind = kind;
        this.left = left;
        this.right = right;
        this.leastLeft = left;
        this.leastRight = right;
    }

    /// Reduces what must be joined first to what the condition and the joins below ask for.
    ///
    /// @param seen tables in the condition
    /// @param strict tables without which the condition is not true
    /// @param inner tables below that are joined by inner joins
    void reduce(long seen, long strict, long inner, List<OuterJoin> below, QueryLevel level) {
        isStrict = TableSets.meet(strict, left);
        if (kind == Query.JoinKind.FULL) {
            isStrict = false;
            return;
        }
        leastLeft = seen & left;
        leastRight = (seen | inner) & right;
        for (var other : below) {
            reduce(seen, strict, other);
        }
        for (var placeholder : level.placeholders()) {
            if (TableSets.contains(right, placeholder.tables())) {
                leastRight |= placeholder.tables();
            }
        }
        leastLeft = leastLeft == 0 ? left : leastLeft;
        leastRight = leastRight == 0 ? right : leastRight;
    }

    private void reduce(long seen, long strict, OuterJoin other) {
        long whole = other.left | other.right;
        if (other.kind == Query.JoinKind.FULL) {
            leastLeft |= TableSets.meet(left, whole) ? whole : 0;
            leastRight |= TableSets.meet(right, whole) ? whole : 0;
            return;
        }
        boolean isExists = kind != Query.JoinKind.LEFT;
        if (TableSets.meet(left, other.right)
                && TableSets.meet(seen, other.right)
                && (isExists || !TableSets.meet(strict, other.leastRight))) {
            leastLeft |= whole;
        }
        if (TableSets.meet(right, other.right)
                && (TableSets.meet(seen, other.right)
                        || !TableSets.meet(seen, other.leastLeft)
                        || isExists
                        || other.kind != Query.JoinKind.LEFT
                        || !other.isStrict
                        || other.delaysUpper)) {
            leastRight |= whole;
        }
    }
}
