package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.RowOrder;
import dev.mainstay.sql.execute.store.RowStore;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Joins two inputs that are sorted by their keys. PostgreSQL's counterpart is `nodeMergejoin.c`.
///
/// The right rows with the current key form the group. They are kept, on disk if need be, because
/// the next left row may have the same key. The group is read only as far as it is needed.
final class MergeJoinRows implements Rows {
    /// An input, with the one row that was read but not yet consumed.
    private static final class Side {
        final Rows rows;
        final Evaluator[] expressions;
        final @Nullable Object[] keys;
        @Nullable Object @Nullable [] row;

        Side(Plan plan, List<Expr> keys, Execution execution) {
            rows = execution.open(plan);
            expressions = Evaluators.compile(keys, execution);
            this.keys = new @Nullable Object[expressions.length];
        }

        @Nullable Object @Nullable [] peek() {
            if (row == null) {
                row = rows.next();
                if (row != null) {
                    ProjectRows.fill(keys, expressions, row);
                }
            }
            return row;
        }

        void consume() {
            row = null;
        }

        boolean hasNullKey() {
            for (var key : keys) {
                if (key == null) {
                    return true;
                }
            }
            return false;
        }
    }

    private enum State {
        /// Looks for the next left row that has a group.
        SEEKING,
        /// Pairs the current left row with the rows of the group.
        MATCHING,
        /// Returns the rows of the group that found no partner, for a FULL join.
        DRAINING,
        DONE
    }

    private final Execution execution;
    private final JoinKind kind;
    private final Side left;
    private final Side right;
    private final RowOrder order;
    private final Evaluator condition;
    private final int leftWidth;
    private final @Nullable Object[] output;
    private final @Nullable StepStatistics actual;
    private final RowStore group;
    private final RowStore.Reader reader;

    /// For a FULL join, the positions in the group of the rows that have a partner.
    private final BitSet matched = new BitSet();

    private @Nullable Object @Nullable [] groupKeys;
    private int position;
    private boolean isMatched;
    private State state = State.SEEKING;

    MergeJoinRows(Plan.MergeJoin join, Execution execution) {
        this.execution = execution;
        kind = join.kind();
        left =
                new Side(
                        join.left(),
                        join.leftKeys().stream().map(Expr.SortKey::expression).toList(),
                        execution);
        right = new Side(join.right(), join.rightKeys(), execution);
        var keys = new ArrayList<RowOrder.Key>();
        for (var key : join.leftKeys()) {
            var type = execution.type(key.expression().type());
            keys.add(new RowOrder.Key(keys.size(), type, key.isDescending(), key.areNullsFirst()));
        }
        order = new RowOrder(keys);
        condition = Evaluators.condition(join.condition(), execution);
        leftWidth = join.left().width();
        output = new @Nullable Object[join.width()];
        actual = execution.statistics(join);
        group = new RowStore(execution.memory().work());
        reader = group.read();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (state != State.DONE) {
            execution.checkCancelled();
            var found =
                    state == State.SEEKING ? seek() : state == State.MATCHING ? match() : drain();
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// Takes one step on one side. Returns the row that this step leaves without a partner, or
    /// null.
    private @Nullable Object @Nullable [] seek() {
        var outer = left.peek();
        if (outer != null && left.hasNullKey()) {
            return unmatchedLeft(outer);
        }
        if (groupKeys != null) {
            if (outer != null && order.compare(left.keys, groupKeys) == 0) {
                readGroup(State.MATCHING);
            } else if (kind == JoinKind.FULL) {
                readGroup(State.DRAINING);
            } else {
                endGroup();
            }
            return null;
        }
        var inner = outer == null && kind != JoinKind.FULL ? null : right.peek();
        if (inner == null) {
            if (outer == null || !keepsLeft()) {
                state = State.DONE;
                return null;
            }
            return unmatchedLeft(outer);
        }
        int difference = outer == null ? 1 : order.compare(left.keys, right.keys);
        if (difference == 0) {
            groupKeys = left.keys.clone();
            readGroup(State.MATCHING);
            return null;
        }
        if (outer != null && difference < 0) {
            return unmatchedLeft(outer);
        }
        right.consume();
        return kind == JoinKind.FULL ? joined(null, inner) : null;
    }

    private void readGroup(State next) {
        reader.rewind();
        position = -1;
        isMatched = false;
        state = next;
    }

    private void endGroup() {
        groupKeys = null;
        group.clear();
        matched.clear();
        state = State.SEEKING;
    }

    private @Nullable Object @Nullable [] nextOfGroup() {
        position++;
        var kept = reader.next();
        var ahead = kept == null ? right.peek() : null;
        if (ahead == null || order.compare(Objects.requireNonNull(groupKeys), right.keys) != 0) {
            return kept;
        }
        group.add(ahead);
        right.consume();
        return reader.next();
    }

    /// Tries the current left row with the group's next row. Returns an output row, or null.
    private @Nullable Object @Nullable [] match() {
        var outer = Objects.requireNonNull(left.row);
        var inner = nextOfGroup();
        if (inner == null) {
            endLeftRow();
            return isMatched ? null : unmatchedLeft(outer);
        }
        if (!condition.isTrue(outer, inner)) {
            if (actual != null) {
                actual.removedByJoinFilter++;
            }
            return null;
        }
        isMatched = true;
        switch (kind) {
            case SEMI, SEMI_WITH_PARTNER, ANTI -> endLeftRow();
            case FULL -> matched.set(position);
            case INNER, LEFT, RIGHT -> {}
        }
        return kind == JoinKind.ANTI ? null : kind == JoinKind.SEMI ? outer : joined(outer, inner);
    }

    private void endLeftRow() {
        left.consume();
        state = State.SEEKING;
    }

    private @Nullable Object @Nullable [] drain() {
        var inner = nextOfGroup();
        if (inner == null) {
            endGroup();
            return null;
        }
        return matched.get(position) ? null : joined(null, inner);
    }

    private boolean keepsLeft() {
        return kind == JoinKind.LEFT || kind == JoinKind.FULL || kind == JoinKind.ANTI;
    }

    /// Consumes a left row without a partner. Returns its output, or null.
    private @Nullable Object @Nullable [] unmatchedLeft(@Nullable Object[] outer) {
        left.consume();
        return kind == JoinKind.ANTI ? outer : keepsLeft() ? joined(outer, null) : null;
    }

    private @Nullable Object[] joined(
            @Nullable Object @Nullable [] outer, @Nullable Object @Nullable [] inner) {
        copy(outer, 0, leftWidth);
        copy(inner, leftWidth, output.length);
        return output;
    }

    private void copy(@Nullable Object @Nullable [] row, int from, int to) {
        if (row == null) {
            Arrays.fill(output, from, to, null);
        } else {
            System.arraycopy(row, 0, output, from, to - from);
        }
    }

    @Override
    public void rewind() {
        endGroup();
        left.consume();
        right.consume();
        left.rows.rewind();
        right.rows.rewind();
    }

    @Override
    public void close() {
        group.close();
        left.rows.close();
        right.rows.close();
    }
}
