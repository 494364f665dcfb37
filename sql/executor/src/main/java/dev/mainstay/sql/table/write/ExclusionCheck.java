package dev.mainstay.sql.table.write;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.index.ExclusionLocks;
import dev.mainstay.sql.index.TokenBytes;
import dev.mainstay.sql.index.TokenIndex;
import dev.mainstay.sql.index.TokenQuery;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.FoundRows;
import dev.mainstay.sql.table.scan.TokenScan;
import dev.mainstay.sql.table.statistics.ImplicitScans;
import dev.mainstay.sql.txn.KeyCursor;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.WriterLocks;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Enforces one exclusion constraint. Belongs to one statement's thread.
///
/// A row is compared with the newest committed rows and with those of its own transaction, under
/// the locks of [ExclusionLocks]. Every transaction that adds or moves a conflicting row needs one
/// of these locks until it has committed. So the constraint holds at every isolation level, and
/// rests on locks as a foreign key does.
public final class ExclusionCheck implements IndexWriter {

    private final TableLayout layout;
    private final IndexEntryBuilder builder;
    private final Index index;
    private final Execution execution;
    private final Transaction transaction;
    private final KeyRechecks queue;
    private final ConstraintViolations violations;
    private final ExclusionLocks locks;
    private final Evaluator[] operators;

    /// The copies that a concurrent rebuild maintains for an index without records. Writers search
    /// them too, because that index may lack rows.
    private final List<IndexKeys> copies;

    /// A stored row, and its values in the index.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    private record Conflict(byte[] key, @Nullable Object[] values) {}

    public ExclusionCheck(
            TableLayout layout, IndexEntryBuilder builder, Execution execution, KeyRechecks queue) {
        this.layout = layout;
        this.builder = builder;
        this.execution = execution;
        this.queue = queue;
        index = builder.keys().index();
        transaction = execution.transaction();
        violations = new ConstraintViolations(layout, execution);
        locks = new ExclusionLocks(index, execution::type);
        copies =
                index.mayHaveStaleEntries()
                        ? layout.secondary().stream().filter(keys -> isCopy(keys.index())).toList()
                        : List.of();
        operators = new Evaluator[index.parts().size()];
        for (int i = 0; i < operators.length; i++) {
            int type = TokenIndex.base(index.parts().get(i).type(), execution::type).oid();
            var operator =
                    BuiltInOperators.get(
                            CollatedOperators.of(
                                    index.exclusionOperators().get(i),
                                    index.parts().get(i).collator()));
            List<Expr> both = List.of(new Expr.Slot(0, i, type, -1), new Expr.Slot(1, i, type, -1));
            operators[i] =
                    Evaluators.compile(
                            new Expr.OperatorCall(
                                    OperatorForm.PLAIN,
                                    operator.oid(),
                                    operator.function(),
                                    Oids.BOOL,
                                    both,
                                    0),
                            execution);
        }
    }

    /// May also accept the copy of a similar constraint, which only adds rows to compare.
    private boolean isCopy(Index other) {
        return !other.isValid()
                && other.hasRecords()
                && other.exclusionOperators().equals(index.exclusionOperators())
                && types(other).equals(types(index));
    }

    private static List<Integer> types(Index index) {
        return index.parts().stream().map(Index.Part::type).toList();
    }

    /// Returns a row's values in the index, or null if the row can conflict with no other.
    private @Nullable Object @Nullable [] values(@Nullable Object[] row) {
        @Nullable Object @Nullable [] values = builder.covers(row) ? builder.values(row) : null;
        if (values != null && index.isTemporal() && Periods.isEmpty(values[values.length - 1])) {
            throw violations.emptyPeriod(index);
        }
        return values == null || Arrays.asList(values).contains(null) ? null : values;
    }

    private @Nullable Object @Nullable [] newestValues(byte[] key) {
        var stored = transaction.getNewest(key);
        return stored == null
                ? null
                : values(layout.decode(key, stored.value(), stored.offset(), transaction));
    }

    @Override
    public void insert(byte[] key, @Nullable Object[] row) {
        @Nullable Object @Nullable [] values = values(row);
        if (values == null) {
            return;
        }
        if (!index.isDeferrable()) {
            if (!transaction.writerLocks().isRemote()
                    || !transaction
                            .keyLocks()
                            .requestAllThenCheck(wanted(values), () -> checkStored(key))) {
                check(key, values);
            }
            return;
        }
        // The first writer keeps its place: the check of a later writer waits for these locks.
        var _ = lock(values, LockWait.NEVER);
        var constraint = DeferrableKeys.constraint(layout.table(), index);
        var identity =
                new EventQueue.Identity(EventQueue.Kind.UNIQUE_CHECK, constraint.oid(), layout);
        var action =
                new EventQueue.Action(
                        identity,
                        queued -> checkStored((byte[]) Objects.requireNonNull(queued[0])));
        queue.add(constraint, layout.table().oid(), action, new Object[] {key});
    }

    @Override
    public void update(
            byte[] key, @Nullable Object[] before, byte[] newKey, @Nullable Object[] now) {
        if (index.isTemporal() && !builder.hasSameInputs(before, now)) {
            // The writers of children hold KEY SHARE on the row.
            transaction.keyLocks().lock(key, RowLockMode.REMOVAL, LockWait.BLOCK);
        }
        // A row that moves needs the locks too, or a concurrent check could miss it at both keys.
        if (!Arrays.equals(key, newKey) || !builder.hasSameInputs(before, now)) {
            insert(newKey, now);
        }
    }

    @Override
    public void delete(byte[] key, @Nullable Object[] row) {}

    @Override
    public byte @Nullable [] findConflict(
            @Nullable Object[] row, List<Integer> arbiters, @Nullable RowLockMode lock) {
        if (!arbiters.isEmpty() && !arbiters.contains(index.oid())) {
            return null;
        }
        if (index.isDeferrable()) {
            throw violations.noArbiter(index);
        }
        @Nullable Object @Nullable [] values = values(row);
        if (values == null) {
            return null;
        }
        var conflict = findOrLock(null, values);
        ImplicitScans.count(index, conflict == null ? 0 : 1, execution);
        return conflict == null ? null : conflict.key;
    }

    private void checkStored(byte[] key) {
        @Nullable Object @Nullable [] values = newestValues(key);
        if (values != null) {
            check(key, values);
        }
    }

    private void check(byte[] key, @Nullable Object[] values) {
        var conflict = findOrLock(key, values);
        ImplicitScans.count(index, conflict == null ? 0 : 1, execution);
        if (conflict != null) {
            throw transaction
                    .writerLocks()
                    .inOrder(violations.excluded(index, values, conflict.values, false));
        }
    }

    /// Checks the row at a cursor when the index is built and has all entries. Takes no locks, so a
    /// conflict counts only if the row has not changed during the search.
    public void checkExisting(KeyCursor rows, @Nullable Object[] row) {
        var key = rows.key();
        long revision = rows.revision();
        @Nullable Object @Nullable [] values = values(row);
        while (values != null) {
            var conflict = find(index, query(builder.keys(), values), key, values);
            var newest = conflict == null ? null : transaction.getNewest(key);
            if (conflict == null || newest == null) {
                return;
            }
            if (newest.revision() == revision) {
                throw violations.excluded(index, values, conflict.values, true);
            }
            revision = newest.revision();
            values = values(layout.decode(key, newest.value(), newest.offset(), transaction));
        }
    }

    /// Returns a conflicting row other than `own`. If there is none, keeps the locks of the values
    /// and returns null. Waits for the open writer of a conflicting row, which may remove the
    /// conflict.
    private @Nullable Conflict findOrLock(byte @Nullable [] own, @Nullable Object[] values) {
        for (boolean isRetry = false; ; isRetry = true) {
            var unlock = lock(values, LockWait.BLOCK);
            var conflict = find(own, values);
            if (conflict == null) {
                return null;
            }
            var locks = transaction.writerLocks();
            var row = locks.positionOf(conflict.key);
            // That writer may need the same locks.
            unlock.run();
            if (isRetry) {
                conflict = locks.awaitFollowing(row, key -> conflict(key, values));
            } else {
                locks.awaitOwnerOfKey(conflict.key, RowLockMode.EXISTENCE);
                conflict = conflict(conflict.key, values);
            }
            if (conflict != null) {
                return conflict;
            }
        }
    }

    private Runnable lock(@Nullable Object[] values, LockWait wait) {
        return transaction.writerLocks().lockAll(wanted(values), wait);
    }

    private List<WriterLocks.Wanted> wanted(@Nullable Object[] values) {
        var prefix = TableLayout.prefix(index.storage());
        var wanted = new ArrayList<WriterLocks.Wanted>();
        if (!transaction.privateRanges().contains(prefix)) {
            for (var lock : locks.of(values)) {
                wanted.add(
                        new WriterLocks.Wanted(TokenBytes.concat(prefix, lock.key()), lock.mode()));
            }
        }
        return wanted;
    }

    private @Nullable Conflict find(byte @Nullable [] own, @Nullable Object[] values) {
        var query = index.isValid() ? query(builder.keys(), values) : TokenQuery.all();
        var conflict = find(index, query, own, values);
        for (int i = 0; conflict == null && i < copies.size(); i++) {
            var copy = copies.get(i);
            conflict = find(copy.index(), query(copy, values), own, values);
        }
        return conflict;
    }

    private @Nullable Conflict find(
            Index searched, TokenQuery query, byte @Nullable [] own, @Nullable Object[] values) {
        try (var rows =
                new FoundRows(
                        layout, searched, query, transaction::scanNewest, false, transaction)) {
            for (var key = rows.next(); key != null; key = rows.next()) {
                execution.checkCancelled();
                var conflict = Arrays.equals(key, own) ? null : conflict(key, values);
                if (conflict != null) {
                    return conflict;
                }
            }
            return null;
        }
    }

    private TokenQuery query(IndexKeys keys, @Nullable Object[] values) {
        return query(keys, values, execution);
    }

    /// Returns the query for the rows of an exclusion constraint's index that may conflict with
    /// values.
    static TokenQuery query(IndexKeys keys, @Nullable Object[] values, Execution execution) {
        var tokens = keys.tokens();
        if (tokens == null) {
            // A btree's only commutative operator is equality.
            var prefix = keys.prefix(new KeyBuilder(), values, values.length).toByteArray();
            return new TokenQuery.Token(TableLayout.suffix(prefix));
        }
        var terms = new ArrayList<TokenIndex.Term>();
        for (int i = 0; i < values.length; i++) {
            var operator = BuiltInOperators.get(keys.index().exclusionOperators().get(i)).name();
            terms.add(
                    new TokenIndex.Term(
                            i,
                            tokens.query(i, operator, values[i], TokenScan.settings(execution))));
        }
        return tokens.query(terms);
    }

    private @Nullable Conflict conflict(byte[] key, @Nullable Object[] values) {
        @Nullable Object @Nullable [] others = newestValues(key);
        if (others == null) {
            return null;
        }
        for (var operator : operators) {
            if (!operator.isTrue(others, values)) {
                return null;
            }
        }
        return new Conflict(key, others);
    }
}
