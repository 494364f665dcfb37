package dev.mainstay.sql.table.rewrite;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.service.Progress;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.IndexEntryBuilder;
import dev.mainstay.sql.table.layout.IndexKeys;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.RangeChanges;
import dev.mainstay.sql.table.write.InvalidIndex;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import dev.mainstay.statemachine.storage.ByteCursor;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Corrects an index that was built from a snapshot while its table's writers went on, like
/// PostgreSQL's `validate_index`. It begins when all writers maintain the index ([InvalidIndex]).
///
/// It compares the snapshot of the build with a second one. Only two kinds of entries can be wrong:
/// those of rows that differ between the snapshots, and those that writers have stored since the
/// build. Both are found in the history ([RangeChanges]) or else by sequential scans, and corrected
/// in small transactions. The object spans these transactions, on one thread.
///
/// An index with [EntryRecords] is corrected row by row, by what the records list. Any other index
/// is corrected entry by entry.
public final class IndexValidation implements AutoCloseable {

    private static final int BATCH = Thresholds.of(500, 2);

    private static final int BATCH_BYTES = Thresholds.of(1 << 20, 200);

    /// An entry that was wrong in the second snapshot or, in an index with records, a row.
    ///
    /// @param value null if the entry is stale
    /// @param revision that of the stale entry, or that of the row whose entry is missing
    private record Repair(
            byte[] key, byte @Nullable [] value, boolean isUnique, byte[] row, long revision) {}

    private final TransactionManager transactions;
    private final ReadView built;
    private final List<Repair> batch = new ArrayList<>();

    /// No writer has stored an entry up to this revision.
    private long builtRevision;

    /// The second snapshot, which this object closes.
    private @Nullable ReadView second;

    private @Nullable Scans scans;
    private long batchBytes;

    /// The key whose lock has held up the repair of a record, or null.
    private byte @Nullable [] awaited;

    /// How many repairs of the batch the running transaction has made.
    private int repaired;

    /// The most repairs of the next transaction. It halves until a transaction commits, since a
    /// writer of any of their rows causes a conflict.
    private int limit = BATCH;

    /// @param built the snapshot of the build, which this object closes
    public IndexValidation(TransactionManager transactions, ReadView built) {
        this.transactions = transactions;
        this.built = built;
    }

    /// Records that all entries of the build are written, and that its commit comes next.
    public void noteBuilt(Transaction build) {
        try (var now = build.openNewest()) {
            builtRevision = now.position().revision();
        }
    }

    public boolean hasBegun() {
        return scans != null;
    }

    /// Finds wrong entries and corrects some in the context's transaction. If the transaction does
    /// not commit, the next call corrects the same ones.
    public void repairSome(TableRewrite.Context context, Relation table, Index index) {
        var env = context.env();
        var memory = StatementMemory.of(String.valueOf(env.setting("work_mem")));
        var tables = new StoredTables(transactions);
        var descriptor = context.transaction().descriptorKey(table.oid());
        try (var execution =
                new Execution(
                        env, context.transaction(), tables, new @Nullable Object[0], memory)) {
            var layout = tables.layout(table, execution);
            var rules = env.engine().tableRules().of(table);
            var builder = new IndexEntryBuilder(layout.keys(index.oid()), rules, execution);
            var entries = new InvalidIndex(layout, builder, execution);
            var progress = env.session().progress();
            if (scans == null) {
                long rows = env.engine().sizes().liveRows(table);
                second = second == null ? transactions.store().open() : second;
                scans = new Scans(second, table, index, context.transaction(), rows);
                scans.begin();
                progress.add(
                        Progress.Counter.TUPLES_TOTAL,
                        scans.changed == null ? rows : scans.changed.count());
            }
            while (batch.size() < BATCH
                    && batchBytes < BATCH_BYTES
                    && scans.step(entries, progress)) {
                execution.checkCancelled();
            }
            context.transaction().readSet().expectCurrent(descriptor);
            repaired = 0;
            int count = Math.min(batch.size(), limit);
            limit = Math.ceilDiv(limit, 2);
            while (repaired < count
                    && (index.hasRecords()
                            ? repairRecord(batch.get(repaired), entries, context.transaction())
                            : repair(batch.get(repaired), entries, context.transaction()))) {
                repaired++;
            }
        }
    }

    /// Records that the transaction of [#repairSome] has committed. Returns false if the index is
    /// now complete.
    public boolean advance() {
        boolean hadWork = !batch.isEmpty();
        limit = Math.min(BATCH, 4 * limit);
        batch.subList(0, repaired).clear();
        batchBytes = batch.stream().mapToLong(repair -> repair.key.length).sum();
        return hadWork;
    }

    /// Returns false if the row must wait for the next transaction. That transaction begins by
    /// waiting for the lock that was taken, while it holds no other.
    private boolean repairRecord(Repair repair, InvalidIndex entries, Transaction transaction) {
        if (awaited != null) {
            transaction.writerLocks().lockNewest(awaited, LockWait.BLOCK);
        }
        awaited = entries.reconcileRecord(repair.row, repair.revision);
        return awaited == null;
    }

    /// Returns false if the entry must wait for the next transaction.
    private boolean repair(Repair repair, InvalidIndex entries, Transaction transaction) {
        // Waiting while it holds other locks could draw a writer into a deadlock.
        var wait = repaired == 0 ? LockWait.BLOCK : LockWait.NEVER;
        if (repair.isUnique) {
            if (!transaction.writerLocks().lockNewest(repair.key, wait)) {
                return false;
            }
            entries.reconcile(repair.key, repair.row);
            return true;
        }
        // A writer that has changed the row or the entry since has corrected the entry too.
        var witness = repair.value == null ? repair.key : repair.row;
        var newest = transaction.getNewest(witness);
        if (newest != null && newest.revision() == repair.revision) {
            transaction.readSet().expectRevision(witness, repair.revision);
            if (repair.value == null) {
                transaction.delete(repair.key);
            } else {
                transaction.put(repair.key, repair.value);
            }
        }
        return true;
    }

    @Override
    public void close() {
        try (built;
                var _ = second) {
            if (scans != null) {
                scans.close();
            }
        }
    }

    /// The scans of the rows in both snapshots, and then of the entries or records in the second
    /// one.
    private final class Scans {

        private final ReadView now;
        private final int storage;
        private final @Nullable EntryRecords records;

        /// The only keys that need to be read; null if all are read.
        private final @Nullable RangeChanges changed;

        private final ByteCursor oldRows;
        private final ByteCursor newRows;
        private final ByteCursor stored;

        /// The revision of the build's commit, which wrote the descriptor and some entries.
        private final long commitRevision;

        private boolean hasOld;
        private boolean hasNew;
        private boolean hasEntries = true;

        /// A cache for [#entryKeys], since a row with many tokens is met once for each.
        private final Map<Key, Set<Key>> knownRows = new HashMap<>();

        private long knownBytes;

        /// @param rows about how many rows the table has
        Scans(ReadView now, Relation table, Index index, Transaction transaction, long rows) {
            this.now = now;
            storage = table.storage();
            records = index.hasRecords() ? new EntryRecords(index) : null;
            var rowsFrom = TableLayout.prefix(storage);
            var rowsTo = IndexKeys.endOfPrefix(rowsFrom);
            var prefix = TableLayout.prefix(index.storage());
            var from = records == null ? prefix : EntryRecords.endOfEntries(index);
            var to = IndexKeys.endOfPrefix(prefix);
            var descriptor = now.record(transaction.descriptorKey(table.oid()));
            commitRevision = revision(Objects.requireNonNull(descriptor));
            var wanted =
                    List.of(
                            new RangeChanges.Wanted(KeyRange.copyOf(rowsFrom, rowsTo), 0),
                            new RangeChanges.Wanted(KeyRange.copyOf(from, to), commitRevision));
            changed = RangeChanges.find(built.position(), now, wanted, rows, transaction);
            oldRows = scan(built, rowsFrom, rowsTo);
            newRows = scan(now, rowsFrom, rowsTo);
            stored = scan(now, from, to);
        }

        void begin() {
            hasOld = oldRows.next();
            hasNew = newRows.next();
        }

        private ByteCursor scan(ReadView view, byte[] from, byte[] to) {
            return changed == null
                    ? view.records(from, to, false)
                    : changed.records(view, from, to);
        }

        private static long revision(byte[] record) {
            return VersionRecords.modRevision(record);
        }

        /// Examines one row or entry. Returns false at the end.
        boolean step(InvalidIndex entries, Progress progress) {
            if (hasOld || hasNew) {
                compareRow(entries, progress);
                return true;
            }
            hasEntries = hasEntries && stored.next();
            if (hasEntries) {
                var record = stored.value();
                if (revision(record) > builtRevision && revision(record) != commitRevision) {
                    if (records == null) {
                        checkStored(stored.key(), record, entries);
                    } else if (EntryRecords.isFirstChunk(record, VersionRecords.SQL_HEADER)) {
                        checkHasRow(EntryRecords.rowKey(storage, stored.key()));
                    }
                }
            }
            return hasEntries;
        }

        private void compareRow(InvalidIndex entries, Progress progress) {
            int order =
                    !hasOld
                            ? 1
                            : !hasNew ? -1 : Arrays.compareUnsigned(oldRows.key(), newRows.key());
            boolean isChanged =
                    order != 0 || revision(oldRows.value()) != revision(newRows.value());
            if (isChanged && records != null) {
                checkRecord(order < 0 ? oldRows.key() : newRows.key(), records);
                isChanged = false;
            }
            if (order <= 0) {
                for (var old :
                        isChanged
                                ? entries(oldRows.key(), oldRows.value(), entries)
                                : List.<IndexKeys.Entry>of()) {
                    var record = now.record(old.key());
                    if (record != null) {
                        checkStored(old.key(), record, entries);
                    }
                }
                hasOld = oldRows.next();
            }
            if (order >= 0) {
                if (isChanged) {
                    checkPresent(newRows.key(), newRows.value(), entries);
                }
                progress.add(Progress.Counter.TUPLES_DONE, 1);
                hasNew = newRows.next();
            }
        }

        /// Queues the repair of a row, unless a writer has stored the row together with its record.
        private void checkRecord(byte[] key, EntryRecords records) {
            var row = now.record(key);
            var record = now.record(records.key(key, 0));
            boolean isRight =
                    row == null
                            ? record == null
                            : record != null && revision(record) == revision(row);
            if (!isRight) {
                add(new Repair(key, null, false, key, row == null ? 0 : revision(row)));
            }
        }

        /// Queues the removal of the record of a row that came and went between the snapshots. The
        /// comparison of the rows has dealt with every other row.
        private void checkHasRow(byte[] key) {
            if (now.record(key) == null) {
                add(new Repair(key, null, false, key, 0));
            }
        }

        private List<IndexKeys.Entry> entries(byte[] key, byte[] record, InvalidIndex entries) {
            return entries.entries(
                    key, entries.decode(key, record, VersionRecords.SQL_HEADER, this::chunk));
        }

        /// Reads a chunk of a large value from the snapshot that has it.
        private @Nullable ByteBuffer chunk(byte[] key) {
            var record = now.record(key);
            record = record == null ? built.record(key) : record;
            return record == null
                    ? null
                    : ByteBuffer.wrap(record).position(VersionRecords.SQL_HEADER);
        }

        private byte[] rowOf(byte[] entryKey, byte[] record) {
            return IndexKeys.rowKey(storage, entryKey, record, VersionRecords.SQL_HEADER);
        }

        /// Returns the keys of the entries that a row has in the second snapshot.
        private Set<Key> entryKeys(byte[] rowKey, InvalidIndex entries) {
            var keys = knownRows.get(Key.wrap(rowKey));
            if (keys == null) {
                keys = new HashSet<>();
                var row = now.record(rowKey);
                for (var entry :
                        row == null ? List.<IndexKeys.Entry>of() : entries(rowKey, row, entries)) {
                    keys.add(Key.wrap(entry.key()));
                    knownBytes += entry.key().length;
                }
                if (knownBytes > BATCH_BYTES) {
                    knownRows.clear();
                    knownBytes = 0;
                }
                knownRows.put(Key.wrap(rowKey), keys);
                knownBytes += rowKey.length;
            }
            return keys;
        }

        /// Queues the removal of a stored entry if its row does not account for it.
        private void checkStored(byte[] key, byte[] record, InvalidIndex entries) {
            var rowKey = rowOf(key, record);
            if (!entryKeys(rowKey, entries).contains(Key.wrap(key))) {
                boolean isUnique = IndexKeys.isUniqueEntry(record, VersionRecords.SQL_HEADER);
                add(new Repair(key, null, isUnique, rowKey, revision(record)));
            }
        }

        /// Queues the entries of a row that the index lacks, or has with another value.
        private void checkPresent(byte[] key, byte[] row, InvalidIndex entries) {
            for (var entry : entries(key, row, entries)) {
                var record = now.record(entry.key());
                if (record == null
                        || !Arrays.equals(
                                entry.value(),
                                0,
                                entry.value().length,
                                record,
                                VersionRecords.SQL_HEADER,
                                record.length)) {
                    add(
                            new Repair(
                                    entry.key(),
                                    entry.value(),
                                    entry.isUnique(),
                                    key,
                                    revision(row)));
                }
            }
        }

        private void add(Repair repair) {
            batch.add(repair);
            batchBytes += repair.key.length;
        }

        void close() {
            try (changed;
                    oldRows;
                    newRows) {
                stored.close();
            }
        }
    }
}
