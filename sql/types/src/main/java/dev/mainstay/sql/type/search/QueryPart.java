package dev.mainstay.sql.type.search;

import dev.mainstay.sql.type.TsQuery;
import org.jspecify.annotations.Nullable;

/// A part of a query from which the stop words have been removed. A stop word still takes a
/// position, so the part remembers how many positions it has lost at each end, and an enclosing
/// phrase operator adds them to its distance.
///
/// @param node null if the part has only stop words; both gaps are then its whole width
public record QueryPart(TsQuery.@Nullable Node node, int leftGap, int rightGap) {

    public static final QueryPart STOP_WORD = new QueryPart(null, 0, 0);

    public static QueryPart of(TsQuery.Node node) {
        return new QueryPart(node, 0, 0);
    }

    public TsQuery toQuery() {
        return new TsQuery(node);
    }

    QueryPart negated() {
        return node == null ? this : new QueryPart(new TsQuery.Not(node), leftGap, rightGap);
    }

    /// Joins two parts. Only a phrase operator uses `distance`.
    public QueryPart join(TsQuery.Operator operator, int distance, QueryPart right) {
        if (operator == TsQuery.Operator.PHRASE) {
            return followedBy(distance, right);
        }
        if (node != null && right.node != null) {
            return of(new TsQuery.Binary(operator, 0, node, right.node));
        }
        return node != null || (right.node == null && leftGap > right.leftGap) ? this : right;
    }

    private QueryPart followedBy(int distance, QueryPart right) {
        int gap = rightGap + distance + right.leftGap;
        if (node == null || right.node == null) {
            return new QueryPart(
                    node == null ? right.node : node,
                    node == null ? gap : leftGap,
                    right.node == null ? gap : right.rightGap);
        }
        // The binary format has 16 bits for a distance, in PostgreSQL too.
        var phrase = new TsQuery.Binary(TsQuery.Operator.PHRASE, (short) gap, node, right.node);
        return new QueryPart(phrase, leftGap, right.rightGap);
    }
}
