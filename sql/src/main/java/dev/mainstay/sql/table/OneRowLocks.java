package dev.mainstay.sql.table;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.plan.tree.PlanTree;
import dev.mainstay.sql.plan.tree.TidLookup;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.LockPrefetch;
import dev.mainstay.sql.txn.LockPrefetch.Prediction;
import dev.mainstay.sql.txn.lock.LockRequest;
import dev.mainstay.sql.txn.lock.RowLockMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Predicts the locks of a statement on one row from an unproven snapshot, so that one message can
/// carry them and the statement's proof. Belongs to one statement's thread.
///
/// The statement then runs as usual, under a proven snapshot. Of the prediction it keeps only the
/// values that cannot be computed twice: those of sequences, and random ones.
public final class OneRowLocks {
    /// The classes of errors that say nothing about the data or the catalog.
    private static final Set<String> TRANSIENT = Set.of("08", "25", "40", "53", "55", "57");

    private final StoredTables tables;
    private final Execution execution;
    private final LockPrefetch prefetch;
    private Prediction prediction = Prediction.NONE;
    private Plan.@Nullable Statement statement;

    public OneRowLocks(StoredTables tables, Execution execution) {
        this.tables = tables;
        this.execution = execution;
        prefetch = execution.transaction().prefetch;
    }

    /// Returns whether a statement inserts one row of values, or changes or locks one row that it
    /// names by a unique key, and does nothing of consequence before it locks the row.
    public static boolean isPredictable(Plan.Statement statement) {
        var step = lockingStep(statement.root());
        if (!statement.subPlans().isEmpty() || statement.isReadOnly()) {
            return false;
        }
        if (step instanceof Plan.Modify insert && insert.command() == Query.Command.INSERT) {
            var values = valuesOf(insert.input());
            return values != null
                    && EarlyEvaluation.hasHarmlessChecks(insert)
                    && values.stream()
                            .allMatch(value ->
                                    EarlyEvaluation.isSequenceValue(value)
                                            || EarlyEvaluation.isHarmless(value));
        }
        var scan = scanBelow(step);
        return scan != null
                && scan.table().triggers().stream()
                        .noneMatch(one -> one.isBefore() && !one.isForEachRow())
                && EarlyEvaluation.isHarmless(PlanTree.inputs(step).getFirst());
    }

    private static Plan lockingStep(Plan root) {
        return switch (root) {
            case Plan.Project project
                    when project.expressions().stream().allMatch(EarlyEvaluation::isHarmless) ->
                    lockingStep(project.input());
            case Plan.Limit limit when limit.offset() == null -> lockingStep(limit.input());
            default -> root;
        };
    }

    private static @Nullable List<Expr> valuesOf(Plan input) {
        return switch (input) {
            case Plan.Result result when result.condition() == null -> result.expressions();
            case Plan.Project project when List.of().equals(valuesOf(project.input())) ->
                    project.expressions();
            default -> null;
        };
    }

    /// Returns the scan for the one row that a step locks, or null.
    private static Plan.@Nullable IndexScan scanBelow(Plan step) {
        var input =
                switch (step) {
                    case Plan.Modify change
                            when change.command() != Query.Command.MERGE
                                    && change.table().kind() == RelationKind.TABLE ->
                            change.input();
                    case Plan.LockRows lock when lock.locks().size() == 1 -> lock.input();
                    default -> null;
                };
        while (input instanceof Plan.Project project) {
            input = project.input();
        }
        return input instanceof Plan.IndexScan scan
                        && scan.isUniqueMatch()
                        && scan.index().isBtree()
                        && !TidLookup.is(scan)
                ? scan
                : null;
    }

    /// Prefetches a statement's locks and proves its snapshot. Returns the plan to run if the
    /// catalog is still the same, or null if `planning` has failed.
    public Plan.@Nullable Statement prove(Supplier<Plan.Statement> planning) {
        prefetch.beginProof();
        try {
            predict(planning.get());
        } catch (SqlException e) {
            // The statement meets any other error again, unless the unproven snapshot has caused
            // it.
            if (TRANSIENT.contains(e.code().substring(0, 2))) {
                throw e;
            }
        }
        prefetch.prove(prediction);
        return statement;
    }

    private void predict(Plan.Statement plan) {
        statement = plan;
        execution.begin(
                plan,
                (step, _) -> {
                    throw new AssertionError("a prediction opens no step: " + step);
                });
        var step = lockingStep(plan.root());
        var scan = scanBelow(step);
        if (scan != null) {
            predictChange(step, scan);
        } else if (step instanceof Plan.Modify insert && isPredictable(plan)) {
            var values = new ArrayList<>(Objects.requireNonNull(valuesOf(insert.input())));
            try {
                predictInsert(insert, values);
            } finally {
                statement = withValues(plan, insert, values);
            }
        }
    }

    private void predictChange(Plan step, Plan.IndexScan scan) {
        try (var rows = tables.scanUncounted(scan, execution)) {
            var row = rows.next();
            for (int i = 0; row != null && i < scan.columns().length; i++) {
                if (scan.columns()[i] == Plan.ROW_KEY && row[i] instanceof byte[] key) {
                    var requests = new ArrayList<LockRequest>(1);
                    prefetch.add(key, strength(step), requests);
                    prediction = new Prediction(requests, null);
                }
            }
        }
    }

    /// Returns the mode that [LockedRows] or [ModifiedRows] will ask for.
    private RowLockMode strength(Plan step) {
        if (!(step instanceof Plan.Modify change)) {
            return LockedRows.strength(((Plan.LockRows) step).locks().getFirst().strength());
        }
        boolean isRemoval =
                change.command() == Query.Command.DELETE
                        || (change.table().triggers().stream()
                                        .anyMatch(one ->
                                                one.isBefore()
                                                        && one.events()
                                                                .contains(TriggerEvent.UPDATE))
                                && tables.layout(change.table(), execution)
                                        .hasKeyAmong(change.updated()));
        return isRemoval ? RowLockMode.REMOVAL : RowLockMode.REWRITE;
    }

    /// Evaluates the sequences last, so that an error in an earlier column uses up no value. The
    /// request for the last sequence value carries the locks.
    private void predictInsert(Plan.Modify insert, List<Expr> values) {
        var locks = new NewRowLocks(insert, tables.layout(insert.table(), execution), execution);
        int drawn = values.size() - 1;
        while (drawn >= 0 && !EarlyEvaluation.isSequenceValue(values.get(drawn))) {
            drawn--;
        }
        @Nullable Object[] row = new @Nullable Object[values.size()];
        for (int i = 0; i < row.length; i++) {
            if ((i < drawn || locks.reads(i)) && !EarlyEvaluation.isSequenceValue(values.get(i))) {
                row[i] = evaluate(values, i);
            }
        }
        for (int i = 0; i < drawn; i++) {
            if (EarlyEvaluation.isSequenceValue(values.get(i))) {
                int position = i;
                prefetch.drawWith(null, () -> row[position] = evaluate(values, position));
            }
        }
        prediction = locks.of(row, drawn);
        int last = drawn;
        if (last >= 0) {
            prefetch.drawWith(prediction, () -> evaluate(values, last));
        }
    }

    /// Evaluates a column, and makes it a constant if it is random or the clock's.
    private @Nullable Object evaluate(List<Expr> values, int position) {
        var expression = values.get(position);
        var value =
                Evaluators.compile(expression, execution).value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        if (EarlyEvaluation.isGenerated(expression)) {
            values.set(position, new Expr.Const(expression.type(), expression.typmod(), value, 0));
        }
        return value;
    }

    private static Plan.Statement withValues(
            Plan.Statement plan, Plan.Modify insert, List<Expr> values) {
        var root =
                new Plan.Modify(
                        insert.command(),
                        insert.table(),
                        insert.alias(),
                        new Plan.Result(values, null, insert.input().cost()),
                        insert.updated(),
                        insert.values(),
                        insert.keyColumn(),
                        insert.rules(),
                        insert.recheck(),
                        insert.conflict(),
                        insert.returning(),
                        insert.cost());
        return new Plan.Statement(
                plan.command(),
                root,
                plan.subPlans(),
                plan.parameters(),
                plan.columns(),
                plan.isReadOnly(),
                plan.relations(),
                plan.catalogEpoch());
    }
}
