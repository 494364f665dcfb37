package dev.mainstay.sql.function.search;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.type.TsQuery;
import dev.mainstay.sql.type.TsVector;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Decides whether a document matches a tsquery: the operator `@@`.
///
/// Above the phrase operators a node is true or false. Below one, a node has the positions at which
/// its matches end.
public final class QueryMatcher {

    /// What a query is matched against: a vector, or a window of a document.
    interface Document {

        boolean has(TsQuery.Operand operand);

        /// Returns the ascending positions of an operand, without weights. Returns null if the
        /// operand occurs but its positions are unknown, so that no phrase can match.
        int @Nullable [] positions(TsQuery.Operand operand);
    }

    /// The matches of a node.
    ///
    /// @param isNegated true if the node matches everywhere but at `ends`
    /// @param width the distance from the first position of a match to its last
    private record Matches(int[] ends, boolean isNegated, int width) {

        boolean isEmpty() {
            return ends.length == 0 && !isNegated;
        }
    }

    private record VectorDocument(TsVector vector) implements Document {

        @Override
        public boolean has(TsQuery.Operand operand) {
            var utf8 = operand.utf8().bytes();
            for (int i = vector.ceiling(utf8); vector.hasAt(i, utf8, operand.isPrefix()); i++) {
                if (operand.weights() == 0
                        || vector.positionCount(i) == 0
                        || Arrays.stream(vector.positions(i)).anyMatch(operand::accepts)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public int @Nullable [] positions(TsQuery.Operand operand) {
            var utf8 = operand.utf8().bytes();
            var found = new BitSet();
            for (int i = vector.ceiling(utf8); vector.hasAt(i, utf8, operand.isPrefix()); i++) {
                if (vector.positionCount(i) == 0) {
                    return null;
                }
                for (int position : vector.positions(i)) {
                    if (operand.accepts(position)) {
                        found.set(TsVector.number(position));
                    }
                }
            }
            return found.stream().toArray();
        }
    }

    private static final Matches NONE = new Matches(new int[0], false, 0);

    private QueryMatcher() {}

    public static boolean matches(TsVector vector, TsQuery query) {
        var root = query.root();
        return root != null && matches(new VectorDocument(vector), root);
    }

    static boolean matches(Document document, TsQuery.Node root) {
        // A list of words leans to the left, so the loop descends to the left without recursion.
        var node = root;
        while (node instanceof TsQuery.Binary(var operator, _, var left, var right)
                && operator != TsQuery.Operator.PHRASE) {
            Interrupts.check();
            boolean isMatch = matches(document, right);
            if (isMatch == (operator == TsQuery.Operator.OR)) {
                return isMatch;
            }
            node = left;
        }
        return switch (node) {
            case TsQuery.Operand operand -> document.has(operand);
            case TsQuery.Not not -> !matches(document, not.operand());
            case TsQuery.Binary phrase -> {
                var found = locate(document, phrase);
                yield found != null && !found.isEmpty();
            }
        };
    }

    /// Returns the matches of a node, or null if they depend on unknown positions.
    private static @Nullable Matches locate(Document document, TsQuery.Node node) {
        Interrupts.check();
        return switch (node) {
            case TsQuery.Operand operand -> {
                var positions = document.positions(operand);
                yield positions == null ? null : new Matches(positions, false, 0);
            }
            case TsQuery.Not not -> {
                var found = locate(document, not.operand());
                yield found == null ? null : new Matches(found.ends, !found.isNegated, found.width);
            }
            case TsQuery.Binary binary -> locate(document, binary);
        };
    }

    private static @Nullable Matches locate(Document document, TsQuery.Binary node) {
        boolean isOr = node.operator() == TsQuery.Operator.OR;
        var right = locate(document, node.right());
        boolean isRightEmpty = right != null && right.isEmpty();
        var left = isRightEmpty && !isOr ? NONE : locate(document, node.left());
        boolean isLeftEmpty = left != null && left.isEmpty();
        if (isLeftEmpty && (isRightEmpty || !isOr)) {
            return NONE;
        }
        if (left == null || right == null) {
            return null;
        }
        int leftWidth = isLeftEmpty ? 0 : left.width;
        int rightWidth = isRightEmpty ? 0 : right.width;
        if (node.operator() == TsQuery.Operator.PHRASE) {
            int shift = node.distance() + rightWidth;
            return merge(left, shift, right, 0, false, leftWidth + shift);
        }
        // Both operands begin at the same position, and the match ends with the wider one.
        int width = Math.max(leftWidth, rightWidth);
        return merge(left, width - leftWidth, right, width - rightWidth, isOr, width);
    }

    /// Returns the union or the intersection of two sets of positions, after shifting each.
    private static Matches merge(
            Matches left,
            int leftShift,
            Matches right,
            int rightShift,
            boolean isUnion,
            int width) {
        boolean isNegated =
                isUnion ? left.isNegated || right.isNegated : left.isNegated && right.isNegated;
        var ends = new int[left.ends.length + right.ends.length];
        int count = 0;
        int l = 0;
        int r = 0;
        while (l < left.ends.length || r < right.ends.length) {
            int nextLeft = l < left.ends.length ? left.ends[l] + leftShift : Integer.MAX_VALUE;
            int nextRight = r < right.ends.length ? right.ends[r] + rightShift : Integer.MAX_VALUE;
            int end = Math.min(nextLeft, nextRight);
            boolean isInLeft = (nextLeft == end) != left.isNegated;
            boolean isInRight = (nextRight == end) != right.isNegated;
            if ((isUnion ? isInLeft || isInRight : isInLeft && isInRight) != isNegated) {
                ends[count++] = end;
            }
            l += nextLeft == end ? 1 : 0;
            r += nextRight == end ? 1 : 0;
        }
        return new Matches(Arrays.copyOf(ends, count), isNegated, width);
    }
}
