package dev.mainstay.statemachine.apply;

import dev.mainstay.statemachine.mvcc.Hash64;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.LeaseRows;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.storage.ByteBatch;
import dev.mainstay.statemachine.storage.ColumnFamily;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The part of a [Draft] that holds leases: the leases that the entry has read or changed, and the
/// keys that it attached or detached. Apply thread only.
final class LeaseDrafts {

    private static final byte[] NOTHING = {};
    private static final long NONE = AppliedEntry.ENDED;

    /// How many keys of a lease are loaded at once. A lease may have millions.
    private static final int KEYS_MAX = 100_000;

    private static final long KEY_BYTES_MAX = 16L << 20;

    private final StateReader stored;

    /// TTLs in seconds as the entry sees them.
    private final TreeMap<Long, Long> seconds = new TreeMap<>();

    private final TreeSet<Long> changed = new TreeSet<>();

    /// By lease, the keys that the entry attached (true) or detached (false).
    private final TreeMap<Long, TreeMap<Key, Boolean>> keys = new TreeMap<>();

    private long sum;

    LeaseDrafts(StateReader stored) {
        this.stored = stored;
    }

    boolean has(long lease) {
        return seconds(lease) != NONE;
    }

    void grant(long lease, long ttlSeconds) {
        sum += Hash64.ofLease(lease, ttlSeconds);
        seconds.put(lease, ttlSeconds);
        changed.add(lease);
    }

    void end(long lease) {
        assert has(lease) : "the lease " + lease + " ends twice";
        sum -= Hash64.ofLease(lease, seconds(lease));
        seconds.put(lease, NONE);
        changed.add(lease);
    }

    void zeroTtl(long lease) {
        sum -= Hash64.ofLease(lease, seconds(lease));
        grant(lease, 0);
    }

    /// Moves a key from lease `from` to lease `to`. The id 0 means no lease.
    void move(Key key, long from, long to) {
        if (from == to) {
            return;
        }
        if (from != 0) {
            keys.computeIfAbsent(from, _ -> new TreeMap<>()).put(key, false);
        }
        if (to != 0) {
            keys.computeIfAbsent(to, _ -> new TreeMap<>()).put(key, true);
        }
    }

    /// Some keys of a lease, and whether the list is complete.
    record AttachedKeys(List<Key> keys, boolean areAll) {}

    AttachedKeys keys(long lease) {
        var known = stored.leaseKeys(lease, KEYS_MAX, KEY_BYTES_MAX);
        var all = new TreeSet<>(known);
        var moved = keys.get(lease);
        if (moved != null) {
            moved.forEach((key, isAttached) -> {
                if (isAttached) {
                    all.add(key);
                } else {
                    all.remove(key);
                }
            });
        }
        boolean areAll =
                known.size() < KEYS_MAX
                        && known.stream().mapToLong(Key::length).sum() < KEY_BYTES_MAX;
        return new AttachedKeys(List.copyOf(all), areAll);
    }

    void finish(ByteBatch batch) {
        for (long lease : changed) {
            long ttl = seconds(lease);
            if (ttl == NONE) {
                batch.delete(ColumnFamily.LEASE, LeaseRows.lease(lease));
            } else {
                batch.put(ColumnFamily.LEASE, LeaseRows.lease(lease), LeaseRows.ttl(ttl));
            }
        }
        keys.forEach((lease, moved) ->
                moved.forEach((key, isAttached) -> {
                    var row = LeaseRows.key(lease, key);
                    if (isAttached) {
                        batch.put(ColumnFamily.LEASE, row, NOTHING);
                    } else {
                        batch.delete(ColumnFamily.LEASE, row);
                    }
                }));
    }

    /// Returns the leases that the entry granted, with their TTLs, or ended.
    SortedMap<Long, Long> changes() {
        var changes = new TreeMap<Long, Long>();
        changed.forEach(lease -> changes.put(lease, seconds(lease)));
        return changes;
    }

    /// Returns the entry's contribution to the hash sum over leases.
    long sum() {
        return sum;
    }

    private long seconds(long lease) {
        var known = seconds.get(lease);
        if (known == null) {
            known = stored.leaseSeconds(lease);
            seconds.put(lease, known);
        }
        return known;
    }
}
