package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StepStatistics;
import dev.mainstay.sql.execute.parallel.GatherRows;
import dev.mainstay.sql.execute.parallel.ParallelPlanner;
import dev.mainstay.sql.plan.tree.Plan;
import java.util.ArrayList;
import java.util.List;

/// Opens a plan as a tree of executor nodes, like PostgreSQL's `ExecInitNode`. The nodes for stored
/// tables come from `TableAccess`.
public final class Executor {

    private Executor() {}

    /// Returns the statement's rows; nothing runs before the first is requested. Close them, then
    /// the execution. A statement that writes runs to its end before it returns a row.
    public static Rows open(Plan.Statement statement, Execution execution) {
        execution.begin(statement, Executor::open);
        var writing = new ArrayList<Integer>();
        for (int i = 0; i < statement.subPlans().size(); i++) {
            if (statement.subPlans().get(i) instanceof Plan.Modify) {
                writing.add(i);
            }
        }
        return writing.isEmpty() && !(statement.root() instanceof Plan.Modify)
                ? execution.open(statement.root())
                : new CompletedRows(statement.root(), writing, execution);
    }

    static Rows open(Plan plan, Execution execution) {
        return measured(plan, step(plan, execution), execution);
    }

    static Rows measured(Plan plan, Rows rows, Execution execution) {
        StepStatistics actual = execution.statistics(plan);
        return actual == null ? rows : new MeasuredRows(plan, rows, actual, execution.written());
    }

    /// Opens the input of an aggregate or a sort, as a parallel scan if possible.
    private static Rows input(Plan step, Plan input, Execution execution) {
        var gather = ParallelPlanner.plan(step, execution);
        return gather == null
                ? execution.open(input)
                : new GatherRows(gather, new RangeSteps(gather.fragment()), execution);
    }

    private static Rows step(Plan plan, Execution execution) {
        return switch (plan) {
            case Plan.SeqScan scan -> execution.tables().scan(scan, execution);
            case Plan.IndexScan scan -> execution.tables().scan(scan, execution);
            case Plan.LockRows lock -> execution.tables().lock(lock, execution);
            case Plan.Modify modify -> execution.tables().modify(modify, execution);
            case Plan.SystemScan scan -> new SystemRows(scan, execution);
            case Plan.FunctionScan scan -> new FunctionRows(scan, execution);
            case Plan.ValuesScan scan -> new ValuesRows(scan, execution);
            case Plan.CteScan scan -> new MaterializeRows(scan, execution);
            case Plan.WorkTableScan scan -> new WorkTableRows(scan, execution);
            case Plan.Result result -> new ResultRows(result, execution);
            case Plan.Project project -> new ProjectRows(project, execution);
            case Plan.ProjectSet project -> new ProjectSetRows(project, execution);
            case Plan.OneTimeFilter gate -> new OneTimeFilterRows(gate, execution);
            case Plan.Filter filter -> new FilterRows(filter, execution);
            case Plan.NestedLoop loop when OuterLoopRows.isFor(loop.kind()) ->
                    new OuterLoopRows(loop, execution);
            case Plan.NestedLoop loop -> new NestedLoopRows(loop, execution);
            case Plan.HashJoin join -> new HashJoinRows(join, null, execution);
            case Plan.MergeJoin join -> new MergeJoinRows(join, execution);
            case Plan.MergeAppend merge ->
                    new MergeAppendRows(
                            open(merge.inputs(), execution),
                            SortRows.order(merge.keys(), execution));
            case Plan.Sort sort when sort.presorted() > 0 ->
                    new IncrementalSortRows(sort, execution);
            case Plan.Sort sort ->
                    new SortRows(sort, input(sort, sort.input(), execution), execution);
            case Plan.Limit limit -> new LimitRows(limit, execution);
            case Plan.Unique unique -> new UniqueRows(unique, execution);
            case Plan.Aggregate aggregate ->
                    AggregateRows.open(
                            aggregate,
                            false,
                            () -> input(aggregate, aggregate.input(), execution),
                            execution);
            case Plan.WindowAgg window -> new WindowRows(window, execution);
            case Plan.Append append -> new AppendRows(open(append.inputs(), execution));
            case Plan.Children children -> new ChildRows(children, execution);
            case Plan.SetOp operation -> new SetOpRows(operation, execution);
            case Plan.RecursiveUnion union -> new RecursiveRows(union, execution);
            case Plan.Memoize cache -> new MemoizeRows(cache, execution);
            case Plan.Materialize keep -> new MaterializeRows(keep, execution);
        };
    }

    private static List<Rows> open(List<Plan> plans, Execution execution) {
        var opened = new ArrayList<Rows>(plans.size());
        for (var plan : plans) {
            opened.add(execution.open(plan));
        }
        return opened;
    }
}
