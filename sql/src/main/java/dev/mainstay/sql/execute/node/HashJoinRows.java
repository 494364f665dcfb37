package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.PlanDependencies;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.execute.store.JoinTable;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Query.JoinKind;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A join that looks up the partners of left rows in a hash table of the right ones. What does not
/// fit into memory is joined in parts, see [HashJoinBatches].
final class HashJoinRows implements Rows {

    private final Plan.HashJoin join;
    private final Execution execution;
    private final JoinKind kind;
    private final Rows left;
    private final Rows right;
    private final HashJoinBatches parts;
    private final JoinTable table;
    private final Evaluator condition;
    private final int leftWidth;
    private final @Nullable Object[] output;
    private final @Nullable StepStatistics actual;

    /// The present left row, while its partners are given.
    private @Nullable Object @Nullable [] row;

    private int partner;
    private boolean isMatched;
    private boolean hasBegun;

    /// Where the search for right rows without a partner goes on, or -1 while left rows come.
    private int unmatched = -1;

    private @Nullable PlanDependencies dependencies;
    private long clock;

    HashJoinRows(Plan.HashJoin join, Execution execution) {
        this.join = join;
        this.execution = execution;
        kind = join.kind();
        left = execution.open(join.left());
        right = execution.open(join.right());
        parts = new HashJoinBatches(join, execution, left::next, right::next);
        table = parts.table();
        condition = Evaluators.condition(join.condition(), execution);
        leftWidth = join.left().width();
        output = new @Nullable Object[join.width()];
        actual = execution.actual(join);
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!hasBegun) {
            hasBegun = true;
            clock = execution.clock();
            parts.begin();
        }
        while (true) {
            if (unmatched >= 0) {
                var rest = rest();
                if (rest != null || !parts.advance()) {
                    return rest;
                }
                unmatched = -1;
            }
            var outer = row == null ? advance() : row;
            if (outer != null) {
                var found = partner(outer);
                if (found != null) {
                    return found;
                }
            }
        }
    }

    /// The next left row; without one the unmatched right ones are next.
    private @Nullable Object @Nullable [] advance() {
        execution.checkCancelled();
        var outer = parts.nextLeft();
        if (outer == null) {
            unmatched = 0;
            return null;
        }
        row = outer;
        isMatched = false;
        partner = parts.firstPartner();
        if (kind != JoinKind.SEMI && kind != JoinKind.ANTI) {
            System.arraycopy(outer, 0, output, 0, leftWidth);
        }
        return outer;
    }

    /// What the left row gives next, or null if that was all.
    private @Nullable Object @Nullable [] partner(@Nullable Object[] outer) {
        while (partner >= 0) {
            int candidate = partner;
            partner = table.next(candidate);
            var inner = table.row(candidate);
            if (!condition.isTrue(outer, inner)) {
                if (actual != null) {
                    actual.removedByJoinFilter++;
                }
                continue;
            }
            isMatched = true;
            if (kind == JoinKind.SEMI || kind == JoinKind.ANTI) {
                row = null;
                return kind == JoinKind.SEMI ? outer : null;
            }
            if (OuterLoopRows.isFor(kind)) {
                table.match(candidate);
            } else if (kind == JoinKind.SEMI_WITH_PARTNER) {
                row = null;
            }
            System.arraycopy(inner, 0, output, leftWidth, output.length - leftWidth);
            return output;
        }
        row = null;
        return isMatched ? null : alone(outer);
    }

    /// What a left row without partners gives.
    private @Nullable Object @Nullable [] alone(@Nullable Object[] outer) {
        return switch (kind) {
            case INNER, RIGHT, SEMI, SEMI_WITH_PARTNER -> null;
            case ANTI -> parts.mayHavePartner() ? null : outer;
            case LEFT, FULL -> {
                Arrays.fill(output, leftWidth, output.length, null);
                yield output;
            }
        };
    }

    private @Nullable Object @Nullable [] rest() {
        if (!OuterLoopRows.isFor(kind)) {
            return null;
        }
        int number = table.unmatched(unmatched);
        if (number < 0) {
            return null;
        }
        unmatched = number + 1;
        Arrays.fill(output, 0, leftWidth, null);
        System.arraycopy(table.row(number), 0, output, leftWidth, output.length - leftWidth);
        return output;
    }

    @Override
    public void rewind() {
        if (!hasBegun) {
            return;
        }
        if (dependencies == null) {
            dependencies = new PlanDependencies(join.right(), join.rightKeys(), execution);
        }
        row = null;
        unmatched = -1;
        left.rewind();
        if (parts.isWhole() && !dependencies.haveChangedSince(clock)) {
            table.forgetMatches();
        } else {
            right.rewind();
            parts.clear();
            hasBegun = false;
        }
    }

    @Override
    public void close() {
        parts.clear();
        left.close();
        right.close();
    }
}
