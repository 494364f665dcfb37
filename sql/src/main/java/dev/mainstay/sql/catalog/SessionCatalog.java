package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.Recency;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The catalog as one session sees it: what is committed, and what its own transaction has changed.
/// Belongs to the session's thread.
///
/// A changing transaction writes a number into the epoch key that no other change has. So a look at
/// that key tells whether the snapshot made last still holds, also after a rollback to a savepoint.
public final class SessionCatalog {

    private static final AtomicLong CHANGES = new AtomicLong();

    private final CatalogStore store;

    private int temporaryNamespace;
    private @Nullable Transaction owner;

    /// Keys that [#owner] has written at some time, perhaps taken back since.
    private final Set<Key> touched = new HashSet<>();

    private @Nullable Own own;

    /// Temporary tables that a commit drops (true) or empties.
    private final Map<Integer, Boolean> endings = new TreeMap<>();

    /// Changes up to `change`, over what was committed at `base`.
    private record Own(long change, long base, CatalogSnapshot snapshot) {}

    /// The last answer of [#current], with the epochs of the catalogs that it was made of.
    private record Merged(long seen, long newest, CatalogSnapshot snapshot) {}

    private @Nullable Merged merged;

    public SessionCatalog(CatalogStore store) {
        this.store = store;
    }

    /// The catalog for the statement that the transaction has begun. Its search path is that of a
    /// new session; see [CatalogSnapshot#withSearchPath].
    public CatalogSnapshot snapshot(Transaction transaction) {
        var committed = store.committed(transaction);
        if (!transaction.equals(owner) || touched.isEmpty()) {
            return committed;
        }
        var row = transaction.get(CatalogKeys.EPOCH.bytes());
        if (row == null || row.revision() != 0) {
            return committed;
        }
        long change = ByteBuffer.wrap(row.value()).getLong(row.offset());
        var known = own;
        if (known == null || known.change != change || known.base != committed.epoch()) {
            known = new Own(change, committed.epoch(), withOwn(transaction, committed));
            own = known;
        }
        return known.snapshot;
    }

    /// As [#snapshot], but with REPEATABLE READ and SERIALIZABLE the newest catalog that this node
    /// has: see [NewestCatalog].
    public CatalogSnapshot current(Transaction transaction, Database database) {
        var seen = snapshot(transaction);
        if (transaction.isolation() == Transaction.Isolation.READ_COMMITTED) {
            return seen;
        }
        var epoch = transaction.getNewest(CatalogKeys.EPOCH.bytes());
        if (epoch == null || epoch.revision() == seen.epoch()) {
            return seen;
        }
        var committed = store.committed(transaction);
        var newest = newest(database, transaction.recency());
        if (newest.epoch() <= committed.epoch()) {
            return seen;
        }
        var known = merged;
        if (known == null || known.seen != seen.epoch() || known.newest != newest.epoch()) {
            var objects = NewestCatalog.over(committed, newest);
            if (transaction.equals(owner)) {
                for (var key : touched) {
                    if (transaction.tables().hasWritten(key.bytes())) {
                        objects.compute(key, (_, _) -> seen.byKey().get(key));
                    }
                }
            }
            known =
                    new Merged(
                            seen.epoch(),
                            newest.epoch(),
                            CatalogSnapshot.of(objects, -CHANGES.incrementAndGet(), seen));
            merged = known;
        }
        return known.snapshot;
    }

    /// The newest catalog that this node has, without any transaction's own changes.
    CatalogSnapshot newest(Database database, Recency recency) {
        var reader = database.begin(Transaction.Isolation.READ_COMMITTED, true, 0);
        try {
            reader.setRecency(recency);
            reader.beginStatement(false);
            return store.committed(reader);
        } finally {
            database.rollback(reader);
        }
    }

    private CatalogSnapshot withOwn(Transaction transaction, CatalogSnapshot committed) {
        var objects = new HashMap<>(committed.byKey());
        for (var key : touched) {
            var row = transaction.get(key.bytes());
            var object =
                    row == null
                            ? BuiltInObjects.all().get(key)
                            : StoredForm.decode(key.bytes(), row.value(), row.offset());
            if (object == null) {
                objects.remove(key);
            } else {
                objects.put(key, object);
            }
        }
        // No other snapshot has this epoch, not even one with the same changes over another base.
        return CatalogSnapshot.of(objects, -CHANGES.incrementAndGet());
    }

    /// What was committed before the transaction's view, without its own changes.
    CatalogSnapshot committed(Transaction transaction) {
        return store.committed(transaction);
    }

    boolean hasTouched(Transaction transaction, Key key) {
        return transaction.equals(owner) && touched.contains(key);
    }

    /// The schema of this session's temporary objects, 0 if it never made one. It may be gone
    /// again: look whether the catalog has it.
    public int temporaryNamespace() {
        return temporaryNamespace;
    }

    public void setTemporaryNamespace(int oid) {
        temporaryNamespace = oid;
    }

    /// Temporary tables that a commit drops (true) or empties, by oid. Some may not exist any more.
    public Map<Integer, Boolean> endings() {
        return endings;
    }

    /// Called by [CatalogEditor] for each key that it writes; answers the number of the change.
    long touch(Transaction transaction, Key key) {
        if (!transaction.equals(owner)) {
            owner = transaction;
            touched.clear();
            own = null;
        }
        touched.add(key);
        return CHANGES.incrementAndGet();
    }
}
