package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.Database;
import dev.mainstay.sql.txn.Isolation;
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

    private @Nullable Own own;

    /// Temporary tables that a commit drops (true) or truncates (false).
    private final Map<Integer, Boolean> onCommitActions = new TreeMap<>();

    /// A snapshot with the own changes up to `change`, over the committed epoch `base`.
    private record Own(long change, long base, CatalogSnapshot snapshot) {}

    /// The last result of [#current], with the epochs of the catalogs it was built from.
    private record Merged(long seen, long newest, CatalogSnapshot snapshot) {}

    private @Nullable Merged merged;

    public SessionCatalog(CatalogStore store) {
        this.store = store;
    }

    /// Returns the catalog for the transaction's current statement. Its search path is that of a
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

    /// Like [#snapshot], but under REPEATABLE READ and SERIALIZABLE returns the newest catalog that
    /// this node has: see [NewestCatalog].
    public CatalogSnapshot current(Transaction transaction, Database database) {
        var seen = snapshot(transaction);
        if (transaction.isolation() == Isolation.READ_COMMITTED) {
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

    /// Returns the newest committed catalog that this node has.
    CatalogSnapshot newest(Database database, Recency recency) {
        var reader = database.begin(Isolation.READ_COMMITTED, true, 0);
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
                            : CatalogCodec.decode(key.bytes(), row.value(), row.offset());
            if (object == null) {
                objects.remove(key);
            } else {
                objects.put(key, object);
            }
        }
        // No other snapshot has this epoch, not even one with the same changes over another base.
        return CatalogSnapshot.of(objects, -CHANGES.incrementAndGet());
    }

    /// Returns the catalog of the transaction's snapshot, without its own changes.
    CatalogSnapshot committed(Transaction transaction) {
        return store.committed(transaction);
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

    /// Records a key that [CatalogEditor] writes, and returns the change's unique number.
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
