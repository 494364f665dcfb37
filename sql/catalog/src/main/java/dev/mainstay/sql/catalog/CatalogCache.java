package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.txn.StoredValue;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.tuning.Thresholds;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Caches the committed catalog of one database. All sessions share the newest snapshot, which is
/// reloaded only when a transaction sees another epoch. Thread-safe.
public final class CatalogCache {

    /// The most changes that are followed one by one. A database that nobody uses falls behind by
    /// the DDL of all others.
    private static final int FOLLOWED_MAX = Thresholds.of(1_000, 2);

    private static final Duration LOAD_WAIT_MAX = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 50;

    /// The revision of a stored key.
    private record Stored(Key key, long revision) {}

    /// A snapshot with the revisions it was read from. The next load decodes only other revisions.
    private record Loaded(
            long epoch, PersistentMap<Key, Stored> stored, CatalogSnapshot snapshot) {}

    final int database;

    /// Held while the newest catalog is loaded. Otherwise each of the sessions that connect after a
    /// start would build a copy of its own.
    private final ReentrantLock loading = new ReentrantLock();

    /// Any session that sees a newer epoch replaces it. Races are harmless, since snapshots of one
    /// epoch are equal.
    private volatile Loaded newest;

    /// The last loaded snapshot that was not the newest, for reads that are paused or delayed. Any
    /// session replaces it.
    private volatile Loaded older;

    CatalogCache(int database) {
        this.database = database;
        newest = new Loaded(0, new PersistentMap<>(), CatalogSnapshot.initial(database));
        older = newest;
    }

    CatalogSnapshot newest() {
        return newest.snapshot;
    }

    /// Returns the catalog that was committed as of the transaction's snapshot.
    ///
    /// @param last the caller's previous result, or null
    CatalogSnapshot committed(Transaction transaction, @Nullable CatalogSnapshot last) {
        var row = transaction.getCommitted(CatalogKeys.EPOCH.bytes());
        long epoch = row == null ? 0 : row.revision();
        var known = find(epoch, last);
        if (known != null) {
            return known;
        }
        boolean isLocked = epoch > newest.epoch && lock();
        try {
            known = find(epoch, last);
            return known != null ? known : loadAndKeep(transaction, row, epoch);
        } finally {
            if (isLocked) {
                loading.unlock();
            }
        }
    }

    private @Nullable CatalogSnapshot find(long epoch, @Nullable CatalogSnapshot last) {
        var known = newest;
        if (known.epoch == epoch) {
            return known.snapshot;
        }
        var other = older;
        if (other.epoch == epoch) {
            return other.snapshot;
        }
        return last != null && last.epoch() == epoch ? last : null;
    }

    /// Waits for the session that is loading. Returns false if that session seems to be stuck.
    private boolean lock() {
        var end = Deadline.in(LOAD_WAIT_MAX);
        try {
            while (!loading.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                Interrupts.check();
                if (end.hasPassed()) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private CatalogSnapshot loadAndKeep(
            Transaction transaction, @Nullable StoredValue row, long epoch) {
        var known = newest;
        var other = older;
        var base = known.epoch > epoch && other.epoch < epoch && other.epoch != 0 ? other : known;
        var loaded = load(transaction, row, base);
        if (epoch > newest.epoch) {
            newest = loaded;
        } else {
            older = loaded;
        }
        return loaded.snapshot;
    }

    private Loaded load(Transaction transaction, @Nullable StoredValue epoch, Loaded base) {
        var keys = listedSince(transaction, epoch, base.epoch);
        // CREATE and DROP DATABASE list only the database, and none of its objects.
        if (keys == null || keys.contains(PgDatabase.key(database))) {
            keys = compareAll(transaction, base);
        }
        var stored = base.stored;
        var objects = new HashMap<Key, @Nullable CatalogObject>();
        for (var storedKey : keys) {
            var key = CatalogKeys.inDatabase(database, storedKey);
            if (key != null) {
                var row = transaction.getCommitted(storedKey.bytes());
                var known = row == null ? null : new Stored(storedKey, row.revision());
                stored = stored.with(storedKey, known);
                objects.put(key, CatalogStore.decode(key, row));
            }
        }
        long number = epoch == null ? 0 : epoch.revision();
        return new Loaded(
                number,
                stored,
                objects.isEmpty()
                        ? base.snapshot.at(number)
                        : base.snapshot.with(objects.keySet(), objects::get, number));
    }

    /// Returns the stored keys that were written after the epoch `since`, as the versions of the
    /// epoch key list them; null if a list is missing.
    static @Nullable Set<Key> listedSince(
            Transaction transaction, @Nullable StoredValue newest, long since) {
        var keys = new HashSet<Key>();
        var epoch = since == 0 ? null : newest;
        for (int i = 0;
                i < FOLLOWED_MAX
                        && epoch != null
                        && epoch.revision() > since
                        && CatalogChange.addKeys(epoch, keys);
                i++) {
            epoch = transaction.snapshots().overwritten(CatalogKeys.EPOCH, epoch.revision());
        }
        return epoch != null && epoch.revision() == since ? keys : null;
    }

    /// Finds the stored keys that have changed by reading the database's whole catalog.
    private Set<Key> compareAll(Transaction transaction, Loaded base) {
        var changed = new HashSet<Key>();
        base.stored.values().forEach(known -> changed.add(known.key));
        for (var range : CatalogKeys.ranges(database)) {
            var to = Objects.requireNonNull(range.to());
            try (var rows = transaction.scanCommitted(range.from().bytes(), to.bytes())) {
                while (rows.next()) {
                    var key = Key.copyOf(rows.key());
                    var known = base.stored.get(key);
                    if (known != null && known.revision == rows.revision()) {
                        changed.remove(key);
                    } else {
                        changed.add(key);
                    }
                }
            }
        }
        return changed;
    }
}
