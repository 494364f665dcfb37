package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A node's committed catalogs, one for each database that is in use. Thread-safe.
public final class CatalogStore {

    /// The settings of ALTER SYSTEM that apply to this node, as of an epoch.
    private record SystemSettings(long epoch, Map<String, String> values) {}

    final DatabaseCatalogs caches = new DatabaseCatalogs(DatabaseCatalogs.BYTES_KEPT);
    private final AtomicReference<SystemSettings> system =
            new AtomicReference<>(new SystemSettings(0, Map.of()));

    /// The databases that have the extension `pg_stat_statements`.
    private final Set<Integer> tracking = ConcurrentHashMap.newKeySet();

    private final String member;

    final CatalogHistory history = new CatalogHistory();

    /// Creates the store of a node without a member name, to which no per-node setting applies.
    public CatalogStore() {
        this("");
    }

    public CatalogStore(String member) {
        this.member = member;
    }

    /// Returns the catalog of the transaction's database, as committed before its snapshot.
    ///
    /// @param cache that of the transaction's database
    /// @param last the caller's previous result, or null
    CatalogSnapshot committed(
            CatalogCache cache, Transaction transaction, @Nullable CatalogSnapshot last) {
        var catalog = cache.committed(transaction, last);
        if (!catalog.equals(last)) {
            caches.noteUse(cache);
            note(cache.newest());
        }
        return catalog;
    }

    private void note(CatalogSnapshot catalog) {
        if (catalog.extension(BuiltInObjects.STATEMENT_STATISTICS) != null) {
            tracking.add(catalog.databaseOid());
        } else {
            tracking.remove(catalog.databaseOid());
        }
        if (catalog.epoch() > system.get().epoch) {
            system.accumulateAndGet(
                    new SystemSettings(
                            catalog.epoch(), RoleSettings.onMember(catalog.system(), member)),
                    (a, b) -> a.epoch > b.epoch ? a : b);
        }
    }

    /// Frees the catalogs of dropped databases.
    public void retain(IntPredicate exists) {
        caches.retain(exists);
        tracking.removeIf(oid -> !exists.test(oid));
    }

    /// Returns what ALTER SYSTEM and `ha.alter_node()` have set for this node, as of the newest
    /// catalog that a session has loaded.
    public Map<String, String> system() {
        return system.get().values;
    }

    /// Returns the object of a key that has this row, or null if there is none.
    static @Nullable CatalogObject decode(Key key, @Nullable StoredValue row) {
        return row == null
                ? BuiltInObjects.all().get(key)
                : CatalogCodec.decode(key.bytes(), row.value(), row.offset());
    }

    /// Locks a role or a database against its drop. Returns false if it has been dropped already.
    public static boolean lockAgainstDrop(Transaction transaction, Key shared) {
        transaction.keyLocks().lock(shared.bytes(), RowLockMode.KEY_SHARE, LockWait.BLOCK);
        return decode(shared, transaction.getNewest(shared.bytes())) != null;
    }

    /// Returns whether any database that is in use has the extension `pg_stat_statements`.
    public boolean tracksStatements() {
        return !tracking.isEmpty();
    }
}
