package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.txn.ChangeRecord;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.txn.store.Recency;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Changes the catalog for one DDL statement, within its transaction. [#view] shows each change at
/// once; the session's later statements see the changes after `Transaction.nextCommand`.
public final class CatalogEditor {

    private static final byte[] NOTHING = {};

    private final TransactionManager transactions;
    private final Transaction transaction;
    private final SessionCatalog session;
    private final CatalogSnapshot before;

    private List<Integer> searchPath;
    private int creation;

    private CatalogSnapshot view;
    private final Set<Key> changedKeys = new HashSet<>();
    private boolean isDatabaseLocked;
    private boolean restartsAtNewerName;

    /// @param before the catalog as the statement found it, with its search path
    public CatalogEditor(
            TransactionManager transactions,
            Transaction transaction,
            SessionCatalog session,
            CatalogSnapshot before) {
        this.transactions = transactions;
        this.transaction = transaction;
        this.session = session;
        this.before = before;

        this.view = before;
        this.searchPath = before.searchPath();
        this.creation = before.creationNamespace();
    }

    /// Returns the catalog with all changes so far.
    public CatalogSnapshot view() {
        return view;
    }

    /// Returns the current version of an object, or null if it is new.
    public @Nullable CatalogObject current(CatalogObject object) {
        return view.object(object.key());
    }

    /// Changes the search path for the rest of the statement.
    public void setSearchPath(List<Integer> path, int creationNamespace) {
        searchPath = List.copyOf(path);
        creation = creationNamespace;
        view = view().withSearchPath(searchPath, creation);
    }

    /// Allocates an unused oid. No oid is given out twice, because the rows of a dropped table stay
    /// under its oid for as long as history, a snapshot or a slot needs them.
    public int newOid() {
        long oid = CatalogKeys.FIRST_OID - 1 + transactions.allocate(CatalogKeys.OIDS.bytes(), 1);
        if (oid >= PredefinedCollations.FIRST_LOCALE_OID) {
            throw SqlErrors.limitExceeded("the cluster has used all its object identifiers")
                    .withHint("Move the data into a new cluster with pg_dump or mainstay move-in.");
        }
        return (int) oid;
    }

    /// Returns the catalog as the statement found it.
    public CatalogSnapshot original() {
        return before;
    }

    /// Returns the newest catalog that this node has, without this transaction's changes.
    public CatalogSnapshot newestCommitted() {
        return newestCommitted(before.databaseOid());
    }

    /// Like [#newestCommitted()], for any database.
    public CatalogSnapshot newestCommitted(int databaseOid) {
        return session.newest(transactions, databaseOid, Recency.STRICT);
    }

    private byte[] stored(Key key) {
        return CatalogKeys.stored(before.databaseOid(), key).bytes();
    }

    /// Returns the objects that other transactions have created or changed between the snapshot and
    /// `newest`.
    public List<CatalogObject> changedIn(CatalogSnapshot newest) {
        var seen = session.committed(transaction);
        var changed = new ArrayList<CatalogObject>();
        for (var key : newest.differences(seen)) {
            var object = newest.object(key);
            if (object != null) {
                changed.add(object);
            }
        }
        return changed;
    }

    /// Returns the keys of the objects that the statement has stored or dropped so far.
    public Set<Key> changedKeys() {
        return Set.copyOf(changedKeys);
    }

    /// Locks an object. Throws [CatalogChangedException] if another transaction has changed it
    /// since the snapshot.
    public void lock(CatalogObject object, RowLockMode strength) {
        lock(object.key(), strength);
    }

    /// Like [#lock(CatalogObject, RowLockMode)], for an object that need not exist.
    public void lock(Key key, RowLockMode strength) {
        transaction.keyLocks().lock(stored(key), strength, LockWait.BLOCK);
        var newest = transaction.getNewest(stored(key));
        boolean isOwn = newest != null && newest.revision() == 0;
        var seen = isOwn ? null : transaction.getCommitted(stored(key));
        boolean isUnchanged =
                (isOwn || (seen == null ? newest == null : seen.isSame(newest)))
                        && isAsInSnapshot(key);
        if (!isUnchanged && !isDeletedHere(key)) {
            throw new CatalogChangedException();
        }
    }

    /// Returns false if the statement has read a newer version than the snapshot's. That version
    /// may have been changed back since.
    private boolean isAsInSnapshot(Key key) {
        return Objects.equals(before.object(key), before.ofSnapshot().object(key));
    }

    /// Returns whether this transaction has deleted the object.
    private boolean isDeletedHere(Key key) {
        return transaction.getNewest(stored(key)) == null && session.hasTouched(transaction, key);
    }

    /// Stores an object, new or changed.
    public void put(CatalogObject object) {
        var key = object.key();
        var value = CatalogCodec.encode(object);
        claim(object, RowLockMode.NO_KEY_UPDATE);
        updateNames(view.object(key), object);
        write(key, value, object instanceof TableStatistics whole ? whole.summary() : object);
    }

    public void drop(CatalogObject object) {
        var key = object.key();
        claim(object, RowLockMode.UPDATE);
        updateNames(object, null);
        write(key, BuiltInObjects.all().containsKey(key) ? CatalogCodec.absent() : null, null);
    }

    /// Makes sure that no other transaction changes an object. Statistics are exempt: the last
    /// writer wins, so that an automatic ANALYZE delays and fails nobody.
    private void claim(CatalogObject object, RowLockMode strength) {
        if (!(object instanceof TableStatistics)) {
            lockDatabase(object);
            lock(object.key(), strength);
            transaction.readSet().expectCurrent(stored(object.key()));
        }
    }

    /// Keeps DROP DATABASE waiting while this transaction changes one of the database's objects.
    private void lockDatabase(CatalogObject object) {
        if (isDatabaseLocked || CatalogKeys.isShared(object.key())) {
            return;
        }
        if (!CatalogStore.lockAgainstDrop(transaction, PgDatabase.key(before.databaseOid()))) {
            throw PgDatabase.dropped();
        }
        isDatabaseLocked = true;
    }

    /// Stores all own objects of a database that this statement creates.
    public void fill(int databaseOid, Iterable<CatalogObject> objects) {
        var absent = new HashSet<>(BuiltInObjects.ownKeys());
        for (var object : objects) {
            var key = object.key();
            absent.remove(key);
            if (!object.equals(BuiltInObjects.all().get(key))) {
                transaction.put(
                        CatalogKeys.stored(databaseOid, key).bytes(), CatalogCodec.encode(object));
                for (var name : NameKeys.of(object)) {
                    transaction.put(CatalogKeys.stored(databaseOid, name).bytes(), NOTHING);
                }
            }
        }
        for (var key : absent) {
            transaction.put(CatalogKeys.stored(databaseOid, key).bytes(), CatalogCodec.absent());
        }
    }

    /// Deletes all own objects of a database that this statement drops.
    public void empty(int databaseOid, List<CatalogObject> objects) {
        var keys = new HashSet<>(BuiltInObjects.ownKeys());
        for (var object : objects) {
            keys.add(object.key());
            keys.addAll(NameKeys.of(object));
            if (object instanceof Relation table) {
                // An automatic ANALYZE takes no lock, and may store statistics at any moment.
                keys.add(CatalogKeys.object(CatalogPrefix.STATISTICS, table.oid()));
            }
        }
        keys.forEach(key -> transaction.delete(CatalogKeys.stored(databaseOid, key).bytes()));
    }

    /// Marks the built-in databases of a new cluster, with the first change to its catalog. The
    /// marks take no lock, since all transactions that write them write the same.
    private void markNewCluster() {
        var newest = transaction.getNewest(CatalogKeys.EPOCH.bytes());
        for (var mark : CtypeMark.OF_NEW_CLUSTER) {
            if (newest == null || transaction.getNewest(stored(mark.key())) != null) {
                store(mark.key(), CatalogCodec.encode(mark), mark);
            }
        }
    }

    private void write(Key key, byte @Nullable [] value, @Nullable CatalogObject object) {
        if (view.isInitial()) {
            markNewCluster();
        }
        store(key, value, object);
    }

    private void store(Key key, byte @Nullable [] value, @Nullable CatalogObject object) {
        if (value == null) {
            transaction.delete(stored(key));
        } else {
            transaction.put(stored(key), value);
        }
        if (key.bytes()[1] != CatalogPrefix.STATISTICS) {
            transaction
                    .changeLog()
                    .define(new ChangeRecord.Definition(Key.wrap(stored(key)), value));
        }
        changedKeys.add(key);
        transaction.put(CatalogKeys.EPOCH.bytes(), session.touch(transaction, key));
        view =
                view.with(List.of(key), _ -> object, before.epoch())
                        .withSearchPath(searchPath, creation);
    }

    /// Releases the names that only `known` has, and reserves those that only `next` has.
    private void updateNames(@Nullable CatalogObject known, @Nullable CatalogObject next) {
        var old = NameKeys.of(known);
        var fresh = NameKeys.of(next);
        for (var name : old) {
            if (!fresh.contains(name)) {
                transaction.keyLocks().lock(stored(name), RowLockMode.UPDATE, LockWait.BLOCK);
                transaction.delete(stored(name));
            }
        }
        for (var name : fresh) {
            if (!old.contains(name)) {
                transaction.keyLocks().lock(stored(name), RowLockMode.UPDATE, LockWait.BLOCK);
                if (isTakenByOthers(stored(name))) {
                    throw new CatalogChangedException();
                }
                transaction.readSet().expectAbsent(stored(name));
                transaction.put(stored(name), NOTHING);
            }
        }
    }

    private boolean isTakenByOthers(byte[] name) {
        var newest = transaction.getNewest(name);
        return newest != null && newest.revision() != 0 && transaction.getCommitted(name) == null;
    }

    /// Makes [#isTaken] throw [CatalogChangedException] for a name that is newer than the snapshot.
    /// The transaction that took the name may also have changed what the statement has looked up.
    public void restartAtNewerName() {
        restartsAtNewerName = true;
    }

    /// Returns whether a changed object would take a name that is in use.
    public boolean hasTakenName(CatalogObject changed) {
        var own = NameKeys.of(current(changed));
        return NameKeys.of(changed).stream().anyMatch(name -> !own.contains(name) && isTaken(name));
    }

    /// Returns whether a name is in use, after waiting for transactions that are creating it. A
    /// free name stays reserved until this transaction ends.
    ///
    /// @param kind the object's `CatalogPrefix`; indexes share the names of relations
    public boolean isTaken(byte kind, int namespace, String name) {
        return isTaken(CatalogKeys.name(kind, namespace, name));
    }

    private boolean isTaken(Key name) {
        var key = stored(name);
        transaction.keyLocks().lock(key, RowLockMode.UPDATE, LockWait.BLOCK);
        if (transaction.getNewest(key) != null) {
            if (restartsAtNewerName && isTakenByOthers(key)) {
                throw new CatalogChangedException();
            }
            return true;
        }
        transaction.readSet().expectAbsent(key);
        return false;
    }
}
