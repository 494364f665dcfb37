package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Isolation;
import dev.mainstay.sql.txn.NewerIndexes;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The catalog as one session sees it: the committed state plus its own transaction's changes.
/// Belongs to the session's thread.
///
/// Each change writes a unique number into the epoch key. One read of that key therefore tells
/// whether the last snapshot is still valid, even after a rollback to a savepoint.
public final class SessionCatalog {

    private static final AtomicLong CHANGES = new AtomicLong();

    private final CatalogStore store;

    private int temporaryNamespace;
    private @Nullable Transaction owner;

    /// The keys that [#owner] has written, including writes that were rolled back since.
    private final Set<Key> touched = new HashSet<>();

    /// The changes of [#owner] by their numbers.
    private final Map<Long, CatalogChange> changes = new HashMap<>();

    private @Nullable Own own;

    /// Keeps the catalog of the session's database in memory: see [DatabaseCatalogs].
    private @Nullable CatalogCache cache;

    /// The last committed catalog that the session has used. Its snapshot may be older than the
    /// catalogs that the node keeps.
    private @Nullable CatalogSnapshot lastCommitted;

    /// Temporary tables that a commit drops (true) or truncates (false).
    private final Map<Integer, Boolean> onCommitActions = new TreeMap<>();

    /// A snapshot with the own changes up to `change`, over the committed catalog `base`.
    private record Own(CatalogChange change, CatalogSnapshot base, CatalogSnapshot snapshot) {}

    /// The last result of [#latest], with what it was built from.
    private record Merged(Sources sources, CatalogSnapshot snapshot) {}

    /// @param seen,newest the epochs of two catalogs
    /// @param change the number of the transaction's last change, or 0
    private record Sources(
            long seen,
            long newest,
            long change,
            Set<Integer> adopted,
            List<NewerIndexes.Build> builds) {}

    private @Nullable Merged merged;

    /// The last transaction for which [#noteDdlAfterSnapshot] was called.
    private @Nullable Transaction withNewerDdl;

    /// The last result of [#past].
    private @Nullable CatalogSnapshot past;

    private @Nullable RepeatedReads repeatedReads;

    public SessionCatalog(CatalogStore store) {
        this.store = store;
    }

    /// Returns the catalog for the transaction's current statement. Its search path is that of a
    /// new session; see [CatalogSnapshot#withSearchPath].
    public CatalogSnapshot snapshot(Transaction transaction) {
        var committed = committed(transaction);
        // Reading another transaction's epoch would put the key into the read set.
        boolean hasChanges =
                transaction.equals(owner)
                        && transaction.tables().hasWritten(CatalogKeys.EPOCH.bytes());
        var change = hasChanges ? change(transaction.get(CatalogKeys.EPOCH.bytes())) : null;
        if (change == null) {
            return committed;
        }
        var known = own;
        if (known == null
                || !known.change.equals(change)
                || known.base.epoch() != committed.epoch()) {
            known = new Own(change, committed, withOwn(transaction, change, committed));
            own = known;
        }
        return known.snapshot;
    }

    /// Returns the catalog with which a statement begins: that of its snapshot under READ
    /// COMMITTED, and else [#latest].
    public CatalogSnapshot current(Transaction transaction, TransactionManager transactions) {
        return transaction.isolation() == Isolation.READ_COMMITTED
                ? snapshot(transaction)
                : latest(transaction, transactions);
    }

    /// Returns the newest catalog that this node has, with all of the transaction's changes,
    /// adjusted to the current snapshot: see [NewestCatalog].
    public CatalogSnapshot latest(Transaction transaction, TransactionManager transactions) {
        var seen = snapshot(transaction);
        var epoch = transaction.getNewest(CatalogKeys.EPOCH.bytes());
        if (epoch == null || epoch.revision() == seen.epoch()) {
            return seen;
        }
        var newest = newest(transactions, transaction.databaseOid(), transaction.recency());
        var change = transaction.equals(owner) ? change(epoch) : null;
        boolean seesOwnChanges =
                change == null
                        || (own != null && seen.equals(own.snapshot) && change.equals(own.change));
        var builds = transaction.tables().newerIndexes.afterSnapshot();
        if (seesOwnChanges
                && builds.isEmpty()
                && newest.epoch() <= committed(transaction).epoch()) {
            return seen;
        }
        var sources =
                new Sources(
                        seen.epoch(),
                        newest.epoch(),
                        change == null ? 0 : change.number,
                        transaction.tables().adopted(),
                        builds);
        var known = merged;
        if (known == null || !known.sources.equals(sources)) {
            var written = change == null ? newest : withLastWrites(transaction, newest);
            boolean isAhead = change != null && transaction.equals(withNewerDdl);
            var ofRows = isAhead ? withoutNewerTables(transaction, seen, newest) : seen;
            var objects =
                    NewestCatalog.adjustments(ofRows, written, transaction.tables().adopted());
            builds.forEach(build -> NewestCatalog.hideIndex(build, written, objects));
            var both = written.with(objects.keySet(), objects::get, newEpoch());
            // Own objects may refer to others that the snapshot lacks.
            known = new Merged(sources, both.over(isAhead ? written : seen, written));
            merged = known;
        }
        return known.snapshot;
    }

    /// Returns the number of the transaction's last change that is not rolled back, or 0. Later
    /// changes have greater numbers.
    public long lastChange(Transaction transaction) {
        var key = CatalogKeys.EPOCH.bytes();
        var change =
                transaction.equals(owner) && transaction.tables().hasWritten(key)
                        ? change(transaction.getNewest(key))
                        : null;
        return change == null ? 0 : change.number;
    }

    /// Records that a transaction changes objects that are newer than its fixed snapshot.
    public void noteDdlAfterSnapshot(Transaction transaction) {
        withNewerDdl = transaction;
    }

    /// Returns a catalog that describes the snapshot's rows. A table that the transaction has
    /// altered after another one did has the snapshot's descriptor there, and is adopted.
    private CatalogSnapshot withoutNewerTables(
            Transaction transaction, CatalogSnapshot seen, CatalogSnapshot newest) {
        var committed = committed(transaction);
        var keys = new ArrayList<Key>();
        for (var key : touched) {
            if (seen.object(key) instanceof Relation table
                    && newest.object(key) instanceof Relation base
                    && table.storage() == base.storage()
                    && !base.equals(committed.object(key))
                    && transaction.tables().hasWritten(stored(transaction, key))) {
                keys.add(key);
                transaction.tables().adopt(table.oid());
            }
        }
        return seen.with(keys, committed::object, newEpoch());
    }

    /// Adds the transaction's changes, also those that functions within the statement have made.
    private CatalogSnapshot withLastWrites(Transaction transaction, CatalogSnapshot committed) {
        return committed.with(
                touched.stream()
                        .filter(key -> transaction.tables().hasWritten(stored(transaction, key)))
                        .toList(),
                key -> CatalogStore.decode(key, transaction.getNewest(stored(transaction, key))),
                newEpoch());
    }

    /// Returns the catalog of a past revision for the transaction's current statement.
    public CatalogSnapshot past(Transaction transaction, CatalogSnapshot present, long revision) {
        PastState.checkNotErased(transaction, revision);
        var known = past;
        if (known == null
                || known.pastRevision() != revision
                || known.present().epoch() != present.epoch()) {
            try (var state = PastState.open(transaction, revision)) {
                known = PastCatalog.of(state, present, store.history);
            }
            past = known;
        }
        return known;
    }

    /// Returns the record of the relations that the session's transaction has read.
    public RepeatedReads repeatedReads(Transaction transaction) {
        if (repeatedReads == null || !repeatedReads.transaction.equals(transaction)) {
            repeatedReads =
                    new RepeatedReads(
                            transaction, key -> transaction.equals(owner) && touched.contains(key));
        }
        return repeatedReads;
    }

    /// Returns an epoch that no other catalog has.
    static long newEpoch() {
        return -CHANGES.incrementAndGet();
    }

    /// Returns the newest committed catalog of a database that this node has.
    public CatalogSnapshot newest(TransactionManager transactions, int oid, Recency recency) {
        var reader =
                transactions.begin(
                        Isolation.READ_COMMITTED, true, 0, transactions.newSession(0, oid));
        try {
            reader.setRecency(recency);
            reader.beginStatement(false);
            return ofReader(reader);
        } finally {
            transactions.rollback(reader);
        }
    }

    /// Returns the catalog that another, read-only transaction sees, in any database.
    public CatalogSnapshot ofReader(Transaction reader) {
        return store.committed(store.caches.of(reader.databaseOid()), reader, null);
    }

    private static byte[] stored(Transaction transaction, Key key) {
        return CatalogKeys.stored(transaction.databaseOid(), key).bytes();
    }

    /// Returns the own change that wrote a version of the epoch key, or null.
    private @Nullable CatalogChange change(@Nullable StoredValue epoch) {
        return epoch == null || epoch.revision() != 0
                ? null
                : changes.get(CatalogChange.number(epoch));
    }

    /// Brings the last snapshot with own changes up to date.
    private CatalogSnapshot withOwn(
            Transaction transaction, CatalogChange change, CatalogSnapshot committed) {
        var last = own;
        var keys = change.keysSince(last == null ? null : last.change);
        if (last != null) {
            keys.addAll(committed.differences(last.base));
        }
        // No other snapshot has this epoch, not even one with the same changes over another base.
        return (last == null ? committed : last.snapshot)
                .with(
                        keys,
                        key ->
                                transaction.tables().hasWritten(stored(transaction, key))
                                        ? CatalogStore.decode(
                                                key, transaction.get(stored(transaction, key)))
                                        : committed.object(key),
                        newEpoch());
    }

    /// Returns the catalog of the transaction's snapshot, without its own changes.
    CatalogSnapshot committed(Transaction transaction) {
        if (cache == null || cache.database != transaction.databaseOid()) {
            cache = store.caches.of(transaction.databaseOid());
        }
        var committed = store.committed(cache, transaction, lastCommitted);
        lastCommitted = committed;
        return committed;
    }

    boolean hasTouched(Transaction transaction, Key key) {
        return transaction.equals(owner) && touched.contains(key);
    }

    /// Returns the oid of this session's temporary schema, or 0 if it never created one. The schema
    /// may have been dropped since.
    public int temporaryNamespace() {
        return temporaryNamespace;
    }

    public void setTemporaryNamespace(int oid) {
        temporaryNamespace = oid;
    }

    /// Returns the temporary tables that a commit drops (true) or truncates (false), by oid. Some
    /// may no longer exist.
    public Map<Integer, Boolean> onCommitActions() {
        return onCommitActions;
    }

    /// Records a key that [CatalogEditor] writes, and returns the new value of the epoch key.
    byte[] touch(Transaction transaction, Key key) {
        if (!transaction.equals(owner)) {
            owner = transaction;
            touched.clear();
            changes.clear();
            own = null;
        }
        touched.add(key);
        var previous = change(transaction.getNewest(CatalogKeys.EPOCH.bytes()));
        var change =
                new CatalogChange(
                        CHANGES.incrementAndGet(), transaction.databaseOid(), key, previous);
        changes.put(change.number, change);
        return change.epochValue();
    }
}
