package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.SetOperator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One step of a plan: it pulls rows from its inputs and produces rows. PostgreSQL's counterpart is
/// `plannodes.h`, and the steps are named as EXPLAIN shows them.
///
/// A row is an `Object[]` with a value per column. Expressions refer to input columns by
/// [Expr.Slot] (input 0 is the left or only input, 1 the right), and to values that outer steps
/// pass down by an [Expr.Param] with `isExecution`. Only the planner and EXPLAIN read `cost`.
public sealed interface Plan {

    int ROW_KEY = -7;
    int ROW_REVISION = -8;

    /// @param rows the estimated number of rows
    /// @param width the estimated size of a row in bytes
    record Cost(double startup, double total, double rows, int width) {}

    Cost cost();

    /// Returns the number of output columns.
    int width();

    /// Reads a whole table.
    ///
    /// @param columns what each output column holds: an attribute number, 0 for the whole row as a
    ///   value, or a system column as in [Expr.Var]. UPDATE, DELETE and row locks also ask for
    ///   [#ROW_KEY], the row's key as `byte[]`, and [#ROW_REVISION], a `Long`
    record SeqScan(Relation table, String alias, int[] columns, @Nullable Expr filter, Cost cost)
            implements Plan {
        @Override
        public int width() {
            return columns.length;
        }
    }

    /// Reads a table in the order of one index. The bounds may use only parameters and constants,
    /// and a bound that evaluates to NULL finds nothing.
    ///
    /// @param keys an `=`, `= ANY`, IS NULL or skip for each of the first index columns; each
    ///   combination of their values is looked up once, in index order
    /// @param range conditions on the column after `keys`
    /// @param isUniqueMatch whether at most one row can match
    /// @param filter reads the output row
    @Copyable
    record IndexScan(
            Relation table,
            String alias,
            Index index,
            int[] columns,
            List<IndexCondition> keys,
            List<IndexCondition> range,
            boolean isBackward,
            boolean isUniqueMatch,
            EntryUse entries,
            @Nullable Expr filter,
            Cost cost)
            implements Plan, PlanIndexScanBuilder.With {
        public boolean isNearestSearch() {
            return !keys.isEmpty() && keys.getFirst() instanceof IndexCondition.Nearest;
        }

        @Override
        public int width() {
            return columns.length;
        }
    }

    /// Reads a computed relation of `pg_catalog`.
    ///
    /// @param pins columns that the filter fixes to one value; a hint that the scan may ignore
    record SystemScan(
            int relation,
            String name,
            String alias,
            int[] columns,
            List<Pin> pins,
            @Nullable Expr filter,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return columns.length;
        }
    }

    record Pin(int attribute, Expr value) {}

    record FunctionScan(
            String alias,
            List<Expr> calls,
            List<Integer> widths,
            List<String> ownNames,
            boolean hasOrdinality,
            List<String> columns,
            List<Integer> types,
            List<Integer> typmods,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return types.size();
        }
    }

    record ValuesScan(String alias, List<List<Expr>> rows, int width, Cost cost) implements Plan {}

    /// Reads a common table expression: the statement's sub-plan number `plan`, which runs once and
    /// keeps its rows.
    record CteScan(String name, int plan, int width, Cost cost) implements Plan {}

    /// Reads the rows of the previous iteration, inside a [RecursiveUnion].
    record WorkTableScan(String name, int union, int width, Cost cost) implements Plan {}

    /// Produces one row without input, or none if `condition` is not true.
    record Result(List<Expr> expressions, @Nullable Expr condition, Cost cost) implements Plan {
        @Override
        public int width() {
            return expressions.size();
        }
    }

    record Project(Plan input, List<Expr> expressions, Cost cost) implements Plan {
        @Override
        public int width() {
            return expressions.size();
        }
    }

    /// Like [Project], but some of the expressions are calls of set-returning functions.
    record ProjectSet(Plan input, List<Expr> expressions, Cost cost) implements Plan {
        @Override
        public int width() {
            return expressions.size();
        }
    }

    /// A one-time filter: passes all input rows or none. The condition reads no row and is
    /// evaluated before the input starts.
    record OneTimeFilter(Plan input, Expr condition, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    record Filter(Plan input, Expr condition, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// Produces the left columns, then the right ones (none for SEMI and ANTI). `parameters` are
    /// set from each left row before the right side runs again. A FULL join has no parameters.
    record NestedLoop(
            Query.JoinKind kind,
            Plan left,
            Plan right,
            List<Assign> parameters,
            @Nullable Expr condition,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return joined(kind, left, right);
        }
    }

    /// Sets execution parameter `number` to `value`, which reads the left row as input 0.
    record Assign(int number, Expr value) {}

    /// Joins through a hash table of the right side. `equalities` are the oids of the operators
    /// that compare the keys; `condition` reads both rows.
    record HashJoin(
            Query.JoinKind kind,
            Plan left,
            Plan right,
            List<Expr> leftKeys,
            List<Expr> rightKeys,
            List<Integer> equalities,
            @Nullable Expr condition,
            boolean isNullAware,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return joined(kind, left, right);
        }
    }

    /// Joins two inputs that are sorted by their keys, in the directions that `leftKeys` give. The
    /// join is never RIGHT. `condition` reads both rows.
    record MergeJoin(
            Query.JoinKind kind,
            Plan left,
            Plan right,
            List<Expr.SortKey> leftKeys,
            List<Expr> rightKeys,
            @Nullable Expr condition,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return joined(kind, left, right);
        }
    }

    /// Sorts by keys whose expressions are all [Expr.Slot]s.
    ///
    /// @param presorted by how many leading keys the input is sorted already
    /// @param top how many leading rows are needed, or null for all
    @Copyable
    record Sort(Plan input, List<Expr.SortKey> keys, int presorted, @Nullable Expr top, Cost cost)
            implements Plan, PlanSortBuilder.With {
        @Override
        public int width() {
            return input.width();
        }
    }

    record Limit(
            Plan input,
            @Nullable Expr offset,
            @Nullable Expr limit,
            List<Expr.SortKey> ties,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// Drops each row that equals the previous row in these columns.
    record Unique(Plan input, int[] columns, List<Integer> equalities, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// Groups and aggregates. An output row has the group keys, then the aggregates and, with
    /// several grouping sets, a `Long` whose bit i is set if key i is not grouped. An
    /// [Expr.Grouping] above takes that `Long` and then the bit numbers to report.
    ///
    /// @param equalities the operator of each key. A key with 0 depends on the others: it is not
    ///   compared, and the group's first row supplies it
    /// @param sets the grouping sets, as indexes into `keys`
    /// @param aggregates their arguments read the input row
    /// @param isSorted whether the rows of each group are adjacent in the input, for every grouping
    ///   set; otherwise hash tables are used
    @Copyable
    record Aggregate(
            Plan input,
            List<Expr> keys,
            List<Integer> equalities,
            List<List<Integer>> sets,
            List<Expr.AggregateCall> aggregates,
            boolean isSorted,
            Cost cost)
            implements Plan, PlanAggregateBuilder.With {
        @Override
        public int width() {
            return keys.size() + aggregates.size() + (sets.size() > 1 ? 1 : 0);
        }
    }

    /// Produces the input's columns, then one for each window call. The input is sorted by
    /// `partitionBy`, then `orderBy`.
    ///
    /// @param runCondition reads the output row; a partition ends at the first row that fails it
    record WindowAgg(
            Plan input,
            List<Expr.SortKey> partitionBy,
            List<Expr.SortKey> orderBy,
            Query.Window frame,
            List<Expr.WindowCall> calls,
            @Nullable Expr runCondition,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return input.width() + calls.size();
        }
    }

    record Append(List<Plan> inputs, int width, Cost cost) implements Plan {}

    /// Reads the partitions or inheritance children of a table: one after the other or, with
    /// `keys`, merged as by [MergeAppend]. An input is opened only when its rows are needed.
    record Children(
            List<Plan> inputs,
            List<Expr.SortKey> keys,
            @Nullable RuntimePruning pruning,
            int width,
            Cost cost)
            implements Plan {}

    /// Merges inputs that are each sorted by `keys`, whose expressions are all [Expr.Slot]s.
    record MergeAppend(List<Plan> inputs, List<Expr.SortKey> keys, int width, Cost cost)
            implements Plan {}

    /// INTERSECT or EXCEPT. Rows are compared by `equalities`.
    record SetOp(
            SetOperator kind,
            boolean isAll,
            Plan left,
            Plan right,
            List<Integer> equalities,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return left.width();
        }
    }

    /// WITH RECURSIVE. A [WorkTableScan] refers to it by `id`. Without `isAll`, duplicates are
    /// removed.
    record RecursiveUnion(
            int id, Plan first, Plan next, boolean isAll, List<Integer> equalities, Cost cost)
            implements Plan {
        @Override
        public int width() {
            return first.width();
        }
    }

    record Materialize(Plan input, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// Caches the input's rows for each set of values of the parameters that the input reads.
    record Memoize(Plan input, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// Locks the table rows behind each input row, and rechecks those that were updated
    /// concurrently.
    record LockRows(Plan input, List<Lock> locks, Recheck recheck, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// @param keyColumn the input column with the row's key as `byte[]`, which is NULL on the null
    ///   side of an outer join. The next column has the row's revision, a `Long`
    record Lock(Relation table, int keyColumn, LockStrength strength, LockWaitPolicy waitPolicy) {}

    /// INSERT, UPDATE, DELETE or MERGE; PostgreSQL's `ModifyTable`.
    ///
    /// For INSERT the input is the new row, one column per attribute. For UPDATE and DELETE it is
    /// what was read, with the row's key (`byte[]`) at `keyColumn` and its revision (`Long`) in the
    /// next column. Once the row is locked and, if it had changed, rechecked, `values` compute the
    /// attributes `updated` from that input row. A view's row has no key: its attributes come first
    /// in the input row, and triggers do the writing.
    ///
    /// The output is `returning`. Its input 0 is the written or deleted row, indexed by attribute
    /// number − 1, and its input 1 is the input row.
    record Modify(
            Query.Command command,
            Relation table,
            String alias,
            Plan input,
            int[] updated,
            List<Expr> values,
            int keyColumn,
            RowRules rules,
            @Nullable Recheck recheck,
            @Nullable Conflict conflict,
            List<Expr> returning,
            List<MergeStep> steps,
            Cost cost)
            implements Plan {

        /// The system columns `ctid`, `xmin` and `xmax`. RETURNING finds them behind the written
        /// row, after a place for `tableoid`.
        public static final List<Integer> WRITTEN_SYSTEM_COLUMNS = List.of(-1, -2, -4);

        /// Returns where the old row begins in RETURNING's input 0: behind the written row and its
        /// system columns. The old row ends with its `tableoid`.
        public static int oldRowOffset(Relation table) {
            return table.columns().size() + 1 + WRITTEN_SYSTEM_COLUMNS.size();
        }

        /// Returns where the new row begins, which has the form of the old row.
        public static int newRowOffset(Relation table) {
            return oldRowOffset(table) + table.columns().size() + 1;
        }

        /// Returns the position of `merge_action()`, which comes last.
        public static int actionOffset(Relation table) {
            return newRowOffset(table) + table.columns().size() + 1;
        }

        /// Creates a step for any command but MERGE.
        public Modify(
                Query.Command command,
                Relation table,
                String alias,
                Plan input,
                int[] updated,
                List<Expr> values,
                int keyColumn,
                RowRules rules,
                @Nullable Recheck recheck,
                @Nullable Conflict conflict,
                List<Expr> returning,
                Cost cost) {
            this(
                    command, table, alias, input, updated, values, keyColumn, rules, recheck,
                    conflict, returning, List.of(), cost);
        }

        @Override
        public int width() {
            return returning.size();
        }
    }

    /// A WHEN clause of MERGE. `values` are assigned to the attributes `columns`; an INSERT lists
    /// all attributes. `isMatched` tells whether the clause applies to input rows with a key. The
    /// condition implies `hasSource`, and for a view, whose rows have no keys, `isMatched` too.
    record MergeStep(
            boolean isMatched,
            boolean hasSource,
            Query.Command command,
            @Nullable Expr condition,
            int[] columns,
            List<Expr> values) {}

    /// The analyzed expressions of a table's descriptor that a write must evaluate. All read the
    /// table's row as input 0, indexed by attribute number − 1.
    ///
    /// @param generated the generated columns, by attribute number
    /// @param checks the NOT NULL constraints of virtual columns by attribute number, and then the
    ///   CHECK constraints by oid, in the order of their names
    /// @param indexes the indexes with expressions or a predicate, by oid
    /// @param views the WITH CHECK OPTION conditions of the views that the write goes through
    record RowRules(
            Map<Integer, Expr> generated,
            Map<Integer, Expr> checks,
            Map<Integer, IndexRule> indexes,
            List<Query.ViewCheck> views) {

        public static final RowRules NONE = new RowRules(Map.of(), Map.of(), Map.of(), List.of());

        public RowRules with(List<Query.ViewCheck> others) {
            return others.isEmpty() ? this : new RowRules(generated, checks, indexes, others);
        }
    }

    /// @param parts an expression for each index column, null for a plain column
    record IndexRule(List<@Nullable Expr> parts, @Nullable Expr predicate) {}

    /// ON CONFLICT DO UPDATE or, without `isUpdate`, DO NOTHING. `values` and `condition` read the
    /// existing row as input 0 and the proposed row as input 1, both indexed by attribute number −
    /// 1.
    record Conflict(
            List<Integer> indexes,
            boolean isUpdate,
            int[] updated,
            List<Expr> values,
            @Nullable Expr condition) {}

    private static int joined(Query.JoinKind kind, Plan left, Plan right) {
        return kind == Query.JoinKind.SEMI || kind == Query.JoinKind.ANTI
                ? left.width()
                : left.width() + right.width();
    }

    /// The plan of a whole statement; PostgreSQL's `PlannedStmt`.
    ///
    /// @param subPlans the plans that [Expr.SubPlan] and [CteScan] refer to by number. One whose
    ///   root is a [Modify] runs to its end even if nothing reads it
    /// @param parameters the number of execution parameters
    record Statement(
            Query.Command command,
            Plan root,
            List<Plan> subPlans,
            int parameters,
            List<OutputColumn> columns,
            boolean isReadOnly,
            List<Integer> relations) {}

    /// @param table,attribute the origin of a plain column, or 0
    record OutputColumn(String name, int type, int typmod, int table, int attribute) {}
}
