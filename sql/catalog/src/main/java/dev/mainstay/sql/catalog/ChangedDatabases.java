package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The databases whose own catalog objects may have changed since an epoch. A background job asks
/// before it reads their catalogs, because loading one may evict a catalog that is in use.
public final class ChangedDatabases {

    private final long epoch;

    /// The stored keys that have changed; null if they are not known.
    private final @Nullable Set<Key> keys;

    private final Set<Integer> owners;

    private ChangedDatabases(long epoch, @Nullable Set<Key> keys) {
        this.epoch = epoch;
        this.keys = keys;
        owners =
                keys == null
                        ? Set.of()
                        : keys.stream().map(DatabaseKeys::database).collect(Collectors.toSet());
    }

    /// @param since an earlier [#epoch], or 0 for all databases
    public static ChangedDatabases since(long since, TransactionManager transactions) {
        try (var internal = transactions.beginInternal(BuiltInObjects.FIRST_DATABASE, 0)) {
            var transaction = internal.transaction();
            var row = transaction.getCommitted(CatalogKeys.EPOCH.bytes());
            return new ChangedDatabases(
                    row == null ? 0 : row.revision(),
                    CatalogCache.listedSince(transaction, row, since));
        }
    }

    /// Returns the epoch up to which the changes are known.
    public long epoch() {
        return epoch;
    }

    public boolean contains(int database) {
        return keys == null || owners.contains(database) || keys.contains(PgDatabase.key(database));
    }
}
