package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.plan.PartitionPruning;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.RuntimePruning;
import dev.mainstay.sql.query.Expr;
import java.util.BitSet;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Reads the partitions or inheritance children of a table. It opens only the partitions that it
/// reads, so the others cost nothing and are not locked. As in PostgreSQL, it prunes when it is
/// opened, or at the start of each run if the values come from other steps.
final class ChildRows implements Rows {
    private final Plan.Children plan;
    private final Execution execution;
    private final Map<Integer, Input> opened = new HashMap<>();
    private final IdentityHashMap<Expr, Evaluator> values = new IdentityHashMap<>();

    /// The rows of the current run; null before its first row.
    private @Nullable Rows rows;

    /// The partitions of every run; null if each run chooses.
    private final @Nullable BitSet fixedChoice;

    private boolean allowsUnread;

    ChildRows(Plan.Children plan, Execution execution) {
        this.plan = plan;
        this.execution = execution;
        var pruning = plan.pruning();
        fixedChoice =
                pruning == null || pruning.needsRows()
                        ? null
                        : pruner(pruning).tryMatching(pruning.filter());
    }

    /// An input that is opened or rewound when its first row is needed.
    private final class Input implements Rows {
        private final Plan step;
        private @Nullable Rows source;
        private boolean isStale;

        Input(int position) {
            step = plan.inputs().get(position);
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            if (source == null) {
                source = execution.open(step);
                if (allowsUnread) {
                    source.allowUnread();
                }
            } else if (isStale) {
                source.rewind();
            }
            isStale = false;
            return source.next();
        }

        @Override
        public void rewind() {
            isStale = true;
        }

        @Override
        public void close() {
            if (source != null) {
                source.close();
            }
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (rows == null) {
            var inputs =
                    chosen().<Rows>mapToObj(input -> opened.computeIfAbsent(input, Input::new))
                            .toList();
            inputs.forEach(Rows::rewind);
            rows =
                    plan.keys().isEmpty()
                            ? new AppendRows(inputs)
                            : new MergeAppendRows(inputs, SortRows.order(plan.keys(), execution));
        }
        return rows.next();
    }

    private IntStream chosen() {
        var pruning = plan.pruning();
        if (pruning == null) {
            return IntStream.range(0, plan.inputs().size());
        }
        return pruning.inputsAt(
                fixedChoice == null ? pruner(pruning).matching(pruning.filter()) : fixedChoice);
    }

    private PartitionPruning pruner(RuntimePruning pruning) {
        return new PartitionPruning(pruning.map(), this::value, execution.formats().timeZone());
    }

    private @Nullable Object value(Expr expression) {
        return values.computeIfAbsent(expression, _ -> Evaluators.compile(expression, execution))
                .value(Evaluator.NO_ROW, Evaluator.NO_ROW);
    }

    @Override
    public void allowUnread() {
        // Merging compares the columns themselves.
        allowsUnread = plan.keys().isEmpty();
    }

    @Override
    public void rewind() {
        rows = null;
    }

    @Override
    public void close() {
        opened.values().forEach(Input::close);
    }
}
