package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.Recency;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.Transaction.Strength;
import dev.mainstay.sql.txn.Transaction.Wait;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Changes the catalog for one DDL statement, as part of its transaction. [#view] shows each change
/// at once; the session's later statements see them after `Transaction.nextCommand`.
public final class CatalogEditor {

    private static final byte[] NOTHING = {};

    private final Database database;
    private final Transaction transaction;
    private final SessionCatalog session;
    private final CatalogSnapshot before;
    private final Map<Key, CatalogObject> objects;
    private List<Integer> searchPath;
    private int creation;

    /// Null while there is a change that it does not have.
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

    /// The catalog with all changes so far.
    public CatalogSnapshot view() {
        var now = view;
        if (now == null) {
            now = CatalogSnapshot.of(objects, before.epoch()).withSearchPath(searchPath, creation);
            view = now;
        }
        return now;
    }

    /// What is stored now, as [CatalogView#objects], without the work of a view.
    public Collection<CatalogObject> objects() {
        return Collections.unmodifiableCollection(objects.values());
    }

    /// As it is stored now; null for what is new.
    public @Nullable CatalogObject current(CatalogObject object) {
        return objects.get(object.key());
    }

    /// Lets what follows look for names elsewhere.
    public void setSearchPath(List<Integer> path, int creationNamespace) {
        searchPath = List.copyOf(path);
        creation = creationNamespace;
        view = view().withSearchPath(searchPath, creation);
    }

    /// An oid that nothing has.
    public int newOid() {
        return (int) (CatalogKeys.FIRST_OID - 1 + database.take(CatalogKeys.OIDS.bytes(), 1));
    }

    /// The catalog as the statement found it.
    public CatalogSnapshot original() {
        return before;
    }

    /// The newest catalog that this node has, without this transaction's changes.
    public CatalogSnapshot newestCommitted() {
        return session.newest(database, Recency.STRICT);
    }

    /// The objects that others have made or changed between the snapshot and `newest`.
    public List<CatalogObject> changedIn(CatalogSnapshot newest) {
        var seen = session.committed(transaction);
        return seen.epoch() == newest.epoch()
                ? List.of()
                : newest.objects().stream()
                        .filter(object -> !object.equals(seen.byKey().get(object.key())))
                        .toList();
    }

    /// Waits for those who hold a conflicting lock on an object; [CatalogChangedException] if
    /// anybody else has changed the object since the snapshot.
    public void lock(CatalogObject object, Strength strength) {
        lock(object.key(), strength);
    }

    private void lock(Key key, Strength strength) {
        transaction.lock(key.bytes(), strength, Wait.BLOCK);
        var newest = transaction.getNewest(key.bytes());
        if (newest != null && newest.revision() == 0) {
            return;
        }
        var seen = transaction.getCommitted(key.bytes());
        boolean isUnchanged =
                (seen == null ? newest == null : seen.isSame(newest)) && isAsInSnapshot(key);
        if (!isUnchanged && !touchedHere(key)) {
            throw new CatalogChangedException();
        }
    }

    /// False if the statement has read a newer version, which somebody may have changed back since.
    private boolean isAsInSnapshot(Key key) {
        return Objects.equals(before.byKey().get(key), before.ofSnapshot().byKey().get(key));
    }

    /// Whether this transaction has deleted it.
    private boolean touchedHere(Key key) {
        return transaction.getNewest(key.bytes()) == null && session.hasTouched(transaction, key);
    }

    /// Stores an object, new or changed.
    public void put(CatalogObject object) {
        var key = object.key();
        var value = StoredForm.encode(object, database::require);
        lock(key, Strength.NO_KEY_UPDATE);
        var known = objects.put(key, object);
        claim(known, object);
        write(key, value);
    }

    public void drop(CatalogObject object) {
        var key = object.key();
        lock(key, Strength.UPDATE);
        objects.remove(key);
        claim(object, null);
        write(key, BuiltInObjects.all().containsKey(key) ? StoredForm.absent() : null);
    }

    private void write(Key key, byte @Nullable [] value) {
        transaction.expectSeen(key.bytes());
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

    /// Gives up the names that only `known` has and takes those that only `next` has.
    private void claim(@Nullable CatalogObject known, @Nullable CatalogObject next) {
        var old = NameKeys.of(known);
        var fresh = NameKeys.of(next);
        for (var name : old) {
            if (!fresh.contains(name)) {
                transaction.lock(name.bytes(), Strength.UPDATE, Wait.BLOCK);
                transaction.delete(name.bytes());
            }
        }
        for (var name : fresh) {
            if (!old.contains(name)) {
                transaction.lock(name.bytes(), Strength.UPDATE, Wait.BLOCK);
                if (isTakenByOthers(name.bytes())) {
                    throw new CatalogChangedException();
                }
                transaction.expectAbsent(name.bytes());
                transaction.put(name.bytes(), NOTHING);
            }
        }
    }

    private boolean isTakenByOthers(byte[] name) {
        var newest = transaction.getNewest(name);
        return newest != null && newest.revision() != 0 && transaction.getCommitted(name) == null;
    }

    /// Waits for others that are about to make something of this name; true if one has made it.
    /// After that the name is this transaction's until it ends.
    ///
    /// @param kind r relations and indexes, t types, n schemas, u roles
    public boolean isTaken(byte kind, int namespace, String name) {
        var key = CatalogKeys.name(kind, namespace, name).bytes();
        transaction.lock(key, Strength.UPDATE, Wait.BLOCK);
        if (transaction.getNewest(key) != null) {
            return true;
        }
        transaction.expectAbsent(key);
        return false;
    }
}
