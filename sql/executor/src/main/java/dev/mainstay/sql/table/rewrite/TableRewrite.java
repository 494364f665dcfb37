package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Constraint;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.Rows;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.ConstraintKind;
import dev.mainstay.sql.plan.RowRuleReader;
import dev.mainstay.sql.plan.effect.Effect.Shortcut;
import dev.mainstay.sql.plan.effect.PlanEffects;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.LargeValues;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.write.ConstraintViolations;
import dev.mainstay.sql.table.write.ExclusionCheck;
import dev.mainstay.sql.table.write.ForeignKeyChecks;
import dev.mainstay.sql.table.write.KeyRechecks;
import dev.mainstay.sql.table.write.ParentCheck;
import dev.mainstay.sql.table.write.PartitionRouter;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.RetainedRanges;
import dev.mainstay.sql.txn.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The operations on stored rows that DDL needs. The statement holds the tables' locks, so nobody
/// else writes them meanwhile. Errors are PostgreSQL's.
public final class TableRewrite {

    /// The running DDL statement; `catalog` includes its changes so far.
    public record Context(Transaction transaction, CatalogView catalog, Env env) {}

    private final StoredTables tables;
    private final Queries queries;

    /// Runs a query within a DDL statement.
    @FunctionalInterface
    public interface Queries {
        Rows run(Query query, Execution execution);
    }

    public TableRewrite(StoredTables tables, Queries queries) {
        this.tables = tables;
        this.queries = queries;
    }

    private Execution execution(Context context) {
        context.env().overrideCatalog(context.catalog());
        var memory = StatementMemory.of(String.valueOf(context.env().setting("work_mem")));
        return new Execution(
                context.env(), context.transaction(), tables, new @Nullable Object[0], memory);
    }

    /// Declares that the transaction is about to write under a newly allocated storage number.
    public void begin(Transaction transaction, int storage) {
        var from = TableLayout.prefix(storage);
        transaction.privateRanges().add(from, IndexKeys.endOfPrefix(from));
        var chunks = LargeValue.prefix(storage);
        transaction.privateRanges().add(chunks, IndexKeys.endOfPrefix(chunks));
    }

    /// Deletes all rows of a table or entries of an index as one key range.
    ///
    /// @param isRetained whether readers of the past may need the range
    public void discard(Context context, int storage, boolean isRetained) {
        var from = TableLayout.prefix(storage);
        RetainedRanges.discard(
                context.transaction(), from, IndexKeys.endOfPrefix(from), isRetained);
        if (hasLargeValues(context, storage)) {
            var chunks = LargeValue.prefix(storage);
            RetainedRanges.discard(
                    context.transaction(), chunks, IndexKeys.endOfPrefix(chunks), isRetained);
        }
    }

    /// Copies the rows and index entries of a table in another database to the new storage numbers
    /// of `to`.
    public void copy(Context source, Relation from, Transaction target, Relation to) {
        new StorageCopy(source, target).run(from, to);
    }

    private static boolean hasLargeValues(Context context, int storage) {
        var from = LargeValue.prefix(storage);
        try (var chunks = context.transaction().scanNewest(from, IndexKeys.endOfPrefix(from))) {
            return chunks.next();
        }
    }

    /// Deletes the rows of a table or the entries of an index one by one. Returns false, and
    /// deletes nothing, if there are more than `count`.
    public boolean clear(Context context, int storage, int count) {
        if (hasLargeValues(context, storage)) {
            return false;
        }
        var from = TableLayout.prefix(storage);
        var keys = new ArrayList<byte[]>();
        try (KeyCursor rows = context.transaction().scanNewest(from, IndexKeys.endOfPrefix(from))) {
            while (rows.next()) {
                if (keys.size() == count) {
                    return false;
                }
                keys.add(rows.key());
            }
        }
        keys.forEach(context.transaction()::delete);
        return true;
    }

    /// Returns a scan of the newest version of every row.
    private DdlScan scan(Relation table, IntPredicate isWanted, Execution execution) {
        return new DdlScan(tables.layout(table, execution), false, isWanted, execution);
    }

    private void forEach(Relation table, Execution execution, DdlScan.Visitor visitor) {
        scan(table, _ -> true, execution).forEach(visitor);
    }

    /// Builds the entries of a new index. Throws 23505 `could not create unique index "…"` for
    /// duplicates. An index that is not valid yet is built from the statement's snapshot, since the
    /// table's writers go on.
    public void fill(Context context, Relation table, Index index) {
        // Index expressions may call functions of the table's owner.
        context.env()
                .session()
                .identity()
                .runRestricted(table.owner(), () -> build(context, table, index));
        if (index.isValid()) {
            var from = TableLayout.prefix(table.storage());
            var newer = context.transaction().tables().newerIndexes;
            newer.noteBuild(table.oid(), index.storage(), from, IndexKeys.endOfPrefix(from));
        }
    }

    private void build(Context context, Relation table, Index index) {
        try (var execution = execution(context)) {
            var layout = tables.layout(table, execution);
            var rules = context.env().engine().tableRules().of(table);
            var keys = new IndexKeys(table, index, execution::type);
            var transaction = context.transaction();
            boolean isOfSnapshot = !index.isValid();
            var entries = new IndexEntryBuilder(keys, rules, execution);
            try (var build = new IndexBuild(layout, entries, execution)) {
                boolean isPrivate = TableLayout.isPrivate(table, transaction);
                build.addAll(
                        new DdlScan(layout, isOfSnapshot, entries::reads, execution),
                        own ->
                                IndexBuild.ofEntries(
                                        new IndexEntryBuilder(keys, rules, own), isPrivate));
                build.finish((key, value) -> {
                    var rowKey = IndexKeys.rowKey(table.storage(), key, value, 0);
                    var row =
                            Objects.requireNonNull(
                                    isOfSnapshot
                                            ? transaction.get(rowKey)
                                            : transaction.getNewest(rowKey));
                    return layout.decode(rowKey, row.value(), row.offset(), transaction);
                });
            }
        }
        if (index.isExclusion() && index.isValid()) {
            checkExclusion(context, table, index);
        }
    }

    /// Throws 23P01 if two rows violate an exclusion constraint. The table's writers may go on.
    ///
    /// @param index the constraint's index or its copy, with an entry for every row
    public void checkExclusion(Context context, Relation table, Index index) {
        try (var execution = execution(context)) {
            var rules = context.env().engine().tableRules().of(table);
            var keys = new IndexKeys(table, index, execution::type);
            var entries = new IndexEntryBuilder(keys, rules, execution);
            var queue = new KeyRechecks(tables.foreignKeys(execution));
            var check =
                    new ExclusionCheck(tables.layout(table, execution), entries, execution, queue);
            scan(table, entries::reads, execution).forEach(check::checkExisting);
        }
    }

    /// Builds the secondary indexes of a table whose rows were just written.
    void buildIndexes(Context context, Relation table) {
        for (var index : table.indexes()) {
            if (!index.holdsRows() && index.isReady()) {
                if (!index.isValid()) {
                    // Its build reads the snapshot, which must include the new rows.
                    context.transaction().nextCommand();
                }
                fill(context, table, index);
            }
        }
    }

    /// Returns whether every row is stored under the key that it has in a version of the table's
    /// primary index.
    public boolean hasRowsInPlace(Context context, Relation table, Index primary) {
        try (var execution = execution(context)) {
            var keys = new IndexKeys(primary, table.storage(), execution::type);
            var scan =
                    scan(
                            table,
                            new IndexEntryBuilder(keys, Plan.RowRules.NONE, execution)::reads,
                            execution);
            scan.check(
                    List.of(),
                    own -> {
                        var entries = new IndexEntryBuilder(keys, Plan.RowRules.NONE, own);
                        var sink = new KeyBuilder();
                        return (stored, row) -> {
                            var key = entries.uniqueKey(sink, entries.values(row));
                            if (!Arrays.equals(stored.key(), key)) {
                                scan.stop();
                            }
                        };
                    });
            return !scan.isStopped();
        }
    }

    /// Validates all rows against a CHECK constraint (23514) or a foreign key (23503).
    public void check(Context context, Relation table, Constraint constraint) {
        if (table.isPartitioned()) {
            return;
        }
        try (var execution = execution(context)) {
            var layout = tables.layout(table, execution);
            if (constraint.kind() == ConstraintKind.FOREIGN_KEY) {
                var parents = new ParentCheck(execution, tables.foreignKeys(execution), false);
                new ForeignKeyValidation(layout, constraint, parents, execution).run();
                return;
            }
            var rule = context.env().engine().tableRules().of(table).checks().get(constraint.oid());
            if (rule == null) {
                throw new AssertionError("no rule for " + constraint.name());
            }
            if (isFalseForAnyRow(table, rule, execution)) {
                throw new SqlException(
                                SqlState.CHECK_VIOLATION,
                                "check constraint \"%s\" of relation \"%s\" is violated by some row"
                                        .formatted(constraint.name(), table.name()))
                        .about(
                                new ConstraintViolations(layout, execution).schema(),
                                table.name(),
                                null,
                                null,
                                constraint.name());
            }
        }
    }

    /// Returns whether a condition is false for a row. It reads the row as range table entry 1.
    public boolean isFalseForAnyRow(Context context, Relation table, Expr condition) {
        try (var execution = execution(context)) {
            return isFalseForAnyRow(table, RowRuleReader.row(table, condition), execution);
        }
    }

    private boolean isFalseForAnyRow(Relation table, Expr rule, Execution execution) {
        var scan = scan(table, position -> LargeValues.uses(rule, 0, position), execution);
        scan.check(
                List.of(rule),
                own -> {
                    var test = Evaluators.compile(rule, own);
                    return (_, row) -> {
                        if (test.value(row, Evaluator.NO_ROW) instanceof Boolean holds && !holds) {
                            scan.stop();
                        }
                    };
                });
        return scan.isStopped();
    }

    /// Returns the rows of a small query.
    public List<@Nullable Object[]> select(Context context, Query query) {
        var found = new ArrayList<@Nullable Object[]>();
        try (var execution = execution(context);
                var rows = queries.run(query, execution)) {
            for (var row = rows.next(); row != null; row = rows.next()) {
                found.add(row.clone());
            }
        }
        return found;
    }

    /// Returns whether all rows of a partition lie within its bound and those of its ancestors.
    public boolean fitsBounds(Context context, Relation partition) {
        try (var execution = execution(context)) {
            var router =
                    new PartitionRouter(
                            tables.layout(partition, execution), context.catalog(), execution);
            boolean[] fits = {true};
            forEach(partition, execution, (_, row) -> fits[0] = fits[0] && router.fits(row));
            return fits[0];
        }
    }

    /// Throws 23503 if a row of the table refers by this key to a row of the key's partition.
    public void checkUnreferenced(Context context, Relation table, Constraint key) {
        try (var execution = execution(context)) {
            var keys = tables.foreignKeys(execution);
            var parents = new ParentCheck(execution, keys, false);
            for (var leaf :
                    keys.partitioned.referencing(new ForeignKeyChecks.Reference(table, key))) {
                var layout = keys.layout(leaf.child());
                forEach(
                        leaf.child(),
                        execution,
                        (_, row) ->
                                parents.checkAbsent(
                                        leaf.constraint(),
                                        layout,
                                        ForeignKeyChecks.values(leaf.constraint().columns(), row)));
            }
        }
    }

    /// Throws 23502 if one of the columns contains a NULL.
    public void checkNotNull(Context context, Relation table, List<Integer> columns) {
        try (var execution = execution(context)) {
            var layout = tables.layout(table, execution);
            var stored = new ArrayList<Integer>();
            for (int column : columns) {
                if (!table.column(column).isVirtual()) {
                    stored.add(column);
                    continue;
                }
                var rule = context.env().engine().tableRules().of(table).checks().get(column);
                if (isFalseForAnyRow(table, Objects.requireNonNull(rule), execution)) {
                    throw new ConstraintViolations(layout, execution)
                            .hasNulls(table.column(column));
                }
            }
            if (!stored.isEmpty()) {
                scan(table, position -> stored.contains(position + 1), execution)
                        .check(
                                List.of(),
                                own -> (_, row) -> checkNotNull(layout, stored, row, own));
            }
        }
    }

    private static void checkNotNull(
            TableLayout layout,
            List<Integer> columns,
            @Nullable Object[] row,
            Execution execution) {
        for (int column : columns) {
            if (row[column - 1] == null) {
                throw new ConstraintViolations(layout, execution)
                        .hasNulls(layout.table().column(column));
            }
        }
    }

    /// Evaluates an expression that refers to no column.
    public @Nullable Object evaluate(Context context, Expr expression) {
        try (var execution = execution(context)) {
            return Evaluators.compile(expression, execution)
                    .value(Evaluator.NO_ROW, Evaluator.NO_ROW);
        }
    }

    /// Copies the rows of `before` into `after`, which has new storage numbers, and builds all its
    /// indexes.
    ///
    /// @param values expressions for the changed columns of `after`. They read the old row as range
    ///   table entry 1; a generated column with a constant here is computed anew. Other columns
    ///   keep their value, and added columns are NULL
    public void rewrite(
            Context context, Relation before, Relation after, Map<Integer, Expr> values) {
        try (var execution = execution(context)) {
            if (values.isEmpty() && RowRekeying.isEnough(before, after)) {
                var source = tables.layout(before, execution);
                new RowRekeying(source, tables.layout(after, execution), execution).run();
            } else {
                encodeAgain(
                        before,
                        after,
                        values,
                        rewriteRules(context, before, after, values),
                        execution);
            }
        }
        buildIndexes(context, after);
    }

    private void encodeAgain(
            Relation before,
            Relation after,
            Map<Integer, Expr> values,
            Plan.RowRules rules,
            Execution execution) {
        var transaction = execution.transaction();
        var layout = tables.layout(after, execution);
        var loader = tables.loader(after, rules, execution);
        var primary = layout.primary();
        if (primary == null) {
            convert(
                    before,
                    after,
                    values,
                    execution,
                    row -> loader.addRewritten(row, transaction::put));
            return;
        }
        BiFunction<byte[], byte[], @Nullable Object[]> rowOf =
                (key, value) -> layout.decode(key, value, 0, transaction);
        var entries = new IndexEntryBuilder(primary, rules, execution);
        try (var build = new IndexBuild(layout, entries, execution)) {
            BiConsumer<byte[], byte[]> store =
                    keepsOrder(before, primary.index(), values)
                            ? (key, value) -> build.writeRow(key, value, rowOf)
                            : build::addRow;
            convert(before, after, values, execution, row -> loader.addRewritten(row, store));
            build.finish(rowOf);
        }
    }

    /// Returns whether a rewrite changes only columns outside the primary key. Without any such
    /// change, as in REINDEX, the keys themselves may be the reason for the rewrite.
    private static boolean keepsOrder(Relation before, Index key, Map<Integer, Expr> values) {
        var old = before.rowIndex();
        return old != null
                && old.parts().equals(key.parts())
                && !values.isEmpty()
                && key.parts().stream().noneMatch(part -> values.containsKey(part.column()));
    }

    /// Returns the rules for rewritten rows. As in PostgreSQL, a generated column keeps its stored
    /// values unless the column or its expression is new.
    private static Plan.RowRules rewriteRules(
            Context context, Relation before, Relation after, Map<Integer, Expr> values) {
        var all = context.env().engine().tableRules().of(after);
        var generated = new TreeMap<>(all.generated());
        generated
                .keySet()
                .removeIf(column ->
                        column <= before.columns().size()
                                && !(values.get(column) instanceof Expr.Const));
        return new Plan.RowRules(generated, all.checks(), all.indexes(), all.views());
    }

    /// Passes each row of `before` to the consumer, converted to the columns of `after`.
    private void convert(
            Relation before,
            Relation after,
            Map<Integer, Expr> values,
            Execution execution,
            Consumer<@Nullable Object[]> consumer) {
        var changed = new TreeMap<Integer, Evaluator>();
        values.forEach((column, value) ->
                changed.put(
                        column, Evaluators.compile(RowRuleReader.row(before, value), execution)));
        int kept = Math.min(before.columns().size(), after.columns().size());
        UnaryOperator<@Nullable Object[]> conversion =
                old -> {
                    @Nullable Object[] row = new @Nullable Object[after.columns().size()];
                    System.arraycopy(old, 0, row, 0, kept);
                    for (var change : changed.entrySet()) {
                        row[change.getKey() - 1] = change.getValue().value(old, Evaluator.NO_ROW);
                    }
                    for (var column : after.columns()) {
                        if (column.isDropped()) {
                            row[column.number() - 1] = null;
                        }
                    }
                    return row;
                };
        var effects = new PlanEffects(execution.catalog());
        values.values().forEach(effects::addExpression);
        BooleanSupplier allowsEarlyDraws = () -> effects.allows(Shortcut.EARLY_DRAWS);
        try (var draws = execution.env().engine().sequences().newBatch(allowsEarlyDraws)) {
            forEach(
                    before,
                    execution,
                    (_, old) -> consumer.accept(draws.run(() -> conversion.apply(old))));
        }
    }

    /// Inserts the rows of a query into a new table, matching columns by position. Returns their
    /// number.
    public long fill(Context context, Relation table, Query query) {
        try (var execution = execution(context)) {
            var loader =
                    tables.loader(table, context.env().engine().tableRules().of(table), execution);
            long count = 0;
            try (var rows = queries.run(query, execution)) {
                for (@Nullable Object @Nullable [] row = rows.next();
                        row != null;
                        row = rows.next()) {
                    loader.add(row.clone());
                    count++;
                }
            }
            loader.finish();
            buildIndexes(context, table);
            return count;
        }
    }

    /// Makes a table's rows equal to those of a query, and writes only the rows that differ.
    public void refresh(Context context, Relation table, Query query) {
        var rules = context.env().engine().tableRules().of(table);
        long memory = StatementMemory.of(String.valueOf(context.env().setting("work_mem"))).work();
        try (var execution = execution(context);
                var differences =
                        new RowDifferences(
                                tables.writer(table, rules, execution),
                                context.transaction(),
                                memory)) {
            try (var rows = queries.run(query, execution)) {
                for (var row = rows.next(); row != null; row = rows.next()) {
                    differences.addNew(row);
                }
            }
            forEach(table, execution, (stored, row) -> differences.addStored(stored.key(), row));
            differences.write();
            context.transaction().keyLocks().awaitPipelined();
        }
    }
}
