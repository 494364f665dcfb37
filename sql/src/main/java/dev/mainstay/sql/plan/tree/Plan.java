package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.LockStrength;
import dev.mainstay.sql.kind.LockWaitPolicy;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.SetOperator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One step of a statement: pulls rows from its inputs and gives rows. Named as EXPLAIN shows it.
///
/// A row is an `Object[]` with a value per column. Expressions refer to the columns of the inputs
/// by [Expr.Slot] (input 0 is the left or only one, 1 the right one), and to values handed down
/// from plans above by [Expr.Param] with `isExecution`. `cost` is only shown, and chosen by.
public sealed interface Plan {

    int ROW_KEY = -7;
    int ROW_REVISION = -8;

    /// @param rows expected
    /// @param width in bytes
    record Cost(double startup, double total, double rows, int width) {}

    Cost cost();

    /// The number of columns it gives.
    int width();

    /// What a scan gives of a stored row, by place in the output row: the attribute number, 0 for
    /// the whole row as a value, negative ones as in [Expr.Var]; and for UPDATE, DELETE and row
    /// locks [#ROW_KEY], the row's key as `byte[]`, and [#ROW_REVISION], a `Long`.
    record SeqScan(Relation table, String alias, int[] columns, @Nullable Expr filter, Cost cost)
            implements Plan {
        @Override
        public int width() {
            return columns.length;
        }
    }

    /// Entries of one index in its order. `equal` are the values of the first columns; then `from`
    /// and `to` bound the next one. `anyOf`: instead of the last `equal`, each element of that
    /// array, each once and in the index's order. Bounds see only parameters and constants; a null
    /// one finds nothing. `isUniqueMatch`: at most one row can be found. A filter sees the output
    /// row.
    record IndexScan(
            Relation table,
            String alias,
            Relation.Index index,
            int[] columns,
            List<Expr> equal,
            @Nullable Expr anyOf,
            @Nullable Bound from,
            @Nullable Bound to,
            boolean isBackward,
            boolean isUniqueMatch,
            @Nullable Expr filter,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return columns.length;
        }
    }

    record Bound(Expr value, boolean isInclusive) {}

    /// A relation of `pg_catalog` that is computed. `names` narrow it where the filter pins a
    /// column: attribute number and value, a hint that may be ignored.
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

    /// Reads what plan `plan` of the statement gives, run once and kept.
    record CteScan(String name, int plan, int width, Cost cost) implements Plan {}

    /// The rows of the last round, inside a [RecursiveUnion].
    record WorkTableScan(String name, int union, int width, Cost cost) implements Plan {}

    /// One row without input, or none if `condition` is not true.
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

    /// As [Project], where some expressions are set-returning calls at the top.
    record ProjectSet(Plan input, List<Expr> expressions, Cost cost) implements Plan {
        @Override
        public int width() {
            return expressions.size();
        }
    }

    /// All of the input or nothing: the condition sees no row and is asked once, before the input
    /// begins.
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

    /// Gives left columns, then right ones (none for SEMI and ANTI). `parameters` are set from the
    /// left row before the right side runs again. FULL only without parameters.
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

    /// Sets execution parameter `number` to `value`, which sees the left row as input 0.
    record Assign(int number, Expr value) {}

    /// The right side is hashed. Keys are compared by `equalities`, their operators' oids;
    /// `condition` sees both rows.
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

    /// The keys' expressions are all [Expr.Slot]s.
    ///
    /// @param top the number of first rows that are enough, or null
    record Sort(Plan input, List<Expr.SortKey> keys, @Nullable Expr top, Cost cost)
            implements Plan {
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

    /// Leaves out rows that equal the one before in these columns.
    record Unique(Plan input, int[] columns, List<Integer> equalities, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// Gives the group keys, then the aggregates, then, with several grouping sets, a `Long` whose
    /// bit i says that key i is not grouped. `isSorted`: the input comes in the order of the keys;
    /// else a hash table. Aggregates' expressions see the input row. `sets` are places in `keys`. A
    /// key whose equality is 0 depends on the others: it is not compared, the group's first row
    /// gives it. Above, an [Expr.Grouping] has as arguments that `Long`, then constants: the bits
    /// to show.
    record Aggregate(
            Plan input,
            List<Expr> keys,
            List<Integer> equalities,
            List<List<Integer>> sets,
            List<Expr.AggregateCall> aggregates,
            boolean isSorted,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return keys.size() + aggregates.size() + (sets.size() > 1 ? 1 : 0);
        }
    }

    /// Gives the input's columns, then one for each call. The input is sorted by partition, then
    /// order.
    record WindowAgg(
            Plan input,
            List<Expr.SortKey> partitionBy,
            List<Expr.SortKey> orderBy,
            Query.Window frame,
            List<Expr.WindowCall> calls,
            Cost cost)
            implements Plan {
        @Override
        public int width() {
            return input.width() + calls.size();
        }
    }

    record Append(List<Plan> inputs, int width, Cost cost) implements Plan {}

    /// INTERSECT and EXCEPT; `kind` i or e. Rows are compared by `equalities`.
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

    /// WITH RECURSIVE; `id` is what [WorkTableScan] refers to. Without `isAll` rows are given once.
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

    /// Locks the rows whose keys stand in these columns, and looks at them again if they changed.
    record LockRows(Plan input, List<Lock> locks, Recheck recheck, Cost cost) implements Plan {
        @Override
        public int width() {
            return input.width();
        }
    }

    /// @param keyColumn where the input row has the row's key, as `byte[]`, null for the missing
    ///   side of an outer join; its revision, a `Long`, stands at the next place
    record Lock(Relation table, int keyColumn, LockStrength strength, LockWaitPolicy waitPolicy) {}

    /// INSERT, UPDATE, DELETE. For INSERT the input gives the new row, one column per attribute.
    /// For UPDATE and DELETE it gives what was read, with the row's key (`byte[]`) at `keyColumn`
    /// and its revision (`Long`) at the next place. Once the row is locked and, if it had changed,
    /// looked at again, `values` give attributes `updated` from that input row. A view's row has no
    /// key: its attributes come first in the input row, and triggers do the rest.
    ///
    /// Gives the rows of `returning`, which see input 0: the written (or deleted) row by attribute
    /// number − 1, and input 1: the input's row.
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

        /// All but MERGE.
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

    /// WHEN … THEN of MERGE: `values` are those of attributes `columns`, in an INSERT of all.
    /// Without a key in the input row the source's row has no partner.
    record MergeStep(
            boolean isMatched,
            Query.Command command,
            @Nullable Expr condition,
            int[] columns,
            List<Expr> values) {}

    /// The SQL inside a table's descriptor, analyzed. All see the table's row as input 0, by
    /// attribute number − 1.
    ///
    /// @param generated by attribute number
    /// @param checks by the constraint's oid, in the order of their names
    /// @param indexes by the index's oid; only those with expressions or a predicate
    /// @param views what views ask of rows that are written through them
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

    /// @param parts one an index column, null for a plain one
    record IndexRule(List<@Nullable Expr> parts, @Nullable Expr predicate) {}

    /// ON CONFLICT; without `isUpdate` DO NOTHING. `values` and `condition` see input 0: the
    /// existing row, input 1: the proposed one, both by attribute number − 1.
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

    /// A whole statement: its tree, the plans that [Expr.SubPlan] and [CteScan] refer to by number,
    /// and how many execution parameters there are. `columns` describe what it gives. Sub-plans
    /// whose root is a [Modify] are run to their end even if nobody reads them.
    record Statement(
            Query.Command command,
            Plan root,
            List<Plan> subPlans,
            int parameters,
            List<OutputColumn> columns,
            boolean isReadOnly,
            List<Integer> relations,
            long catalogEpoch) {}

    /// @param table,attribute where a plain column comes from, or 0
    record OutputColumn(String name, int type, int typmod, int table, int attribute) {}
}
