package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.Recency;
import dev.mainstay.sql.txn.RowLockMode;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the catalog for one DDL statement, within its transaction. [#view] shows each change at
/// once; the session's later statements see the changes after `Transaction.nextCommand`.
public final class CatalogEditor {

    private static final byte[] NOTHING = {};

    private final Database database;
    private final Transaction transaction;
    private final SessionCatalog session;
    private final CatalogSnapshot before;
    private final Map<Key, CatalogObject> objects;
    private List<Integer> searchPath;
    private int creation;

    /// The cached result of [#view], or null after a change.
    private @Nullable CatalogSnapshot view;

    /// @param before the catalog as the statement found it, with its search path
    public CatalogEditor(
            Database database,
            Transaction transaction,
            SessionCatalog session,
            CatalogSnapshot before) {
        this.database = database;
        this.transaction = transaction;
        this.session = session;
        this.before = before;
        this.objects = new HashMap<>(before.byKey());
        this.view = before;
        this.searchPath = before.searchPath();
        this.creation = before.creationNamespace();
    }

    /// Returns the catalog with all changes so far.
    public CatalogSnapshot view() {
        var now = view;
        if (now == null) {
            now = CatalogSnapshot.of(objects, before.epoch()).withSearchPath(searchPath, creation);
            view = now;
        }
        return now;
    }

    /// Returns the current objects, like [CatalogView#objects], without building a view.
    public Collection<CatalogObject> objects() {
        return Collections.unmodifiableCollection(objects.values());
    }

    /// Returns the current version of an object, or null if it is new.
    public @Nullable CatalogObject current(CatalogObject object) {
        return objects.get(object.key());
    }

    /// Changes the search path for the rest of the statement.
    public void setSearchPath(List<Integer> path, int creationNamespace) {
        searchPath = List.copyOf(path);
        creation = creationNamespace;
        view = view().withSearchPath(searchPath, creation);
    }

    /// Allocates an unused oid.
    public int newOid() {
        return (int) (CatalogKeys.FIRST_OID - 1 + database.allocate(CatalogKeys.OIDS.bytes(), 1));
    }

    /// Returns the catalog as the statement found it.
    public CatalogSnapshot original() {
        return before;
    }

    /// Returns the newest catalog that this node has, without this transaction's changes.
    public CatalogSnapshot newestCommitted() {
        return session.newest(database, Recency.STRICT);
    }

    /// Returns the objects that other transactions have created or changed between the snapshot and
    /// `newest`.
    public List<CatalogObject> changedIn(CatalogSnapshot newest) {
        var seen = session.committed(transaction);
        return seen.epoch() == newest.epoch()
                ? List.of()
                : newest.objects().stream()
                        .filter(object -> !object.equals(seen.byKey().get(object.key())))
                        .toList();
    }

    /// Locks an object. Throws [CatalogChangedException] if another transaction has changed it
    /// since the snapshot.
    public void lock(CatalogObject object, RowLockMode strength) {
        lock(object.key(), strength);
    }

    private void lock(Key key, RowLockMode strength) {
        transaction.lock(key.bytes(), strength, LockWait.BLOCK);
        var newest = transaction.getNewest(key.bytes());
        if (newest != null && newest.revision() == 0) {
            return;
        }
        var seen = transaction.getCommitted(key.bytes());
        boolean isUnchanged =
                (seen == null ? newest == null : seen.isSame(newest)) && isAsInSnapshot(key);
        if (!isUnchanged && !isDeletedHere(key)) {
            throw new CatalogChangedException();
        }
    }

    /// Returns false if the statement has read a newer version than the snapshot's. That version
    /// may have been changed back since.
    private boolean isAsInSnapshot(Key key) {
        return Objects.equals(before.byKey().get(key), before.ofSnapshot().byKey().get(key));
    }

    /// Returns whether this transaction has deleted the object.
    private boolean isDeletedHere(Key key) {
        return transaction.getNewest(key.bytes()) == null && session.hasTouched(transaction, key);
    }

    /// Stores an object, new or changed.
    public void put(CatalogObject object) {
        var key = object.key();
        var value = CatalogCodec.encode(object, database::require);
        lock(key, RowLockMode.NO_KEY_UPDATE);
        var known = objects.put(key, object);
        updateNames(known, object);
        write(key, value);
    }

    public void drop(CatalogObject object) {
        var key = object.key();
        lock(key, RowLockMode.UPDATE);
        objects.remove(key);
        updateNames(object, null);
        write(key, BuiltInObjects.all().containsKey(key) ? CatalogCodec.absent() : null);
    }

    private void write(Key key, byte @Nullable [] value) {
        transaction.readSet().expectCurrent(key.bytes());
        if (value == null) {
            transaction.delete(key.bytes());
        } else {
            transaction.put(key.bytes(), value);
        }
        long change = session.touch(transaction, key);
        transaction.put(
                CatalogKeys.EPOCH.bytes(), ByteBuffer.allocate(Long.BYTES).putLong(change).array());
        view = null;
    }

    /// Releases the names that only `known` has, and reserves those that only `next` has.
    private void updateNames(@Nullable CatalogObject known, @Nullable CatalogObject next) {
        var old = NameKeys.of(known);
        var fresh = NameKeys.of(next);
        for (var name : old) {
            if (!fresh.contains(name)) {
                transaction.lock(name.bytes(), RowLockMode.UPDATE, LockWait.BLOCK);
                transaction.delete(name.bytes());
            }
        }
        for (var name : fresh) {
            if (!old.contains(name)) {
                transaction.lock(name.bytes(), RowLockMode.UPDATE, LockWait.BLOCK);
                if (isTakenByOthers(name.bytes())) {
                    throw new CatalogChangedException();
                }
                transaction.readSet().expectAbsent(name.bytes());
                transaction.put(name.bytes(), NOTHING);
            }
        }
    }

    private boolean isTakenByOthers(byte[] name) {
        var newest = transaction.getNewest(name);
        return newest != null && newest.revision() != 0 && transaction.getCommitted(name) == null;
    }

    /// Returns whether a name is in use, after waiting for transactions that are creating it. A
    /// free name stays reserved until this transaction ends.
    ///
    /// @param kind the object's `CatalogPrefix`; indexes share the names of relations
    public boolean isTaken(byte kind, int namespace, String name) {
        var key = CatalogKeys.name(kind, namespace, name).bytes();
        transaction.lock(key, RowLockMode.UPDATE, LockWait.BLOCK);
        if (transaction.getNewest(key) != null) {
            return true;
        }
        transaction.readSet().expectAbsent(key);
        return false;
    }
}
