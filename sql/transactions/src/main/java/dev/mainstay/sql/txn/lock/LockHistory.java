package dev.mainstay.sql.txn.lock;

import dev.mainstay.sql.txn.lock.LockTable.Owner;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The locks that a [LockTable] has granted since its term began, which decide whether an owner may
/// reclaim a lock of the previous term. Guarded by the table's monitor, except for [#isReserved].
///
/// Reclaiming millions of locks outlasts the grace period. Such an owner first *reserves* the
/// tables and indexes of those locks (see [LockRequest#reservation]). Row locks in them wait until
/// the reclaim ends, and all other requests go on.
final class LockHistory {

    /// The history of a term is dropped when it has more keys than this.
    private static final int KEYS_MAX = 100_000;

    private static final int OTHER_TERMS_MAX = 4;

    /// The grants of this node's other recent terms, for owners that have missed a whole term.
    private final NavigableMap<Long, Map<Key, Integer>> otherTerms = new TreeMap<>();

    private long term;

    /// All modes granted on each key; null once the history is dropped.
    private @Nullable Map<Key, Integer> granted;

    private final Map<Key, Reservation> reservations = new ConcurrentHashMap<>();

    /// @param granted the history of the reserved keys, which outlives that of the term
    private record Reservation(Set<Owner> owners, Map<Key, Integer> granted) {}

    void begin(long next) {
        assert next > term : "term " + next + " begins after " + term;
        if (granted != null && granted.size() <= KEYS_MAX / OTHER_TERMS_MAX) {
            remember(term, granted);
        }
        otherTerms.remove(next);
        term = next;
        granted = new HashMap<>();
    }

    void noteElection(long won) {
        if (won > term) {
            remember(won, Map.of());
        }
    }

    private void remember(long other, Map<Key, Integer> grants) {
        otherTerms.put(other, grants);
        if (otherTerms.size() > OTHER_TERMS_MAX) {
            otherTerms.pollFirstEntry();
        }
    }

    void forget() {
        granted = null;
        otherTerms.headMap(term).clear();
    }

    PastGrants pastGrants(long past, Map<Key, Integer> locks) {
        var known = past == term ? granted : otherTerms.get(past);
        if (known == null) {
            return PastGrants.UNKNOWN;
        }
        for (var lock : locks.entrySet()) {
            if (contains(
                    known, lock.getKey(), LockRequest.conflicts(lock.getKey(), lock.getValue()))) {
                return PastGrants.CONFLICTING;
            }
        }
        return PastGrants.NONE;
    }

    void add(Key key, int modes) {
        if (granted != null) {
            granted.merge(key, modes, (a, b) -> a | b);
            granted = granted.size() > KEYS_MAX ? null : granted;
        }
        var reservation = reservationOf(key);
        if (reservation != null) {
            reservation.granted.merge(key, modes, (a, b) -> a | b);
        }
    }

    /// Whether one of the modes `conflicts` may have been granted on the key.
    boolean mayHaveGranted(Key key, int conflicts) {
        var reservation = reservationOf(key);
        var known = reservation == null ? granted : reservation.granted;
        return known == null || contains(known, key, conflicts);
    }

    /// A wait for the writers of all tables counts as a grant on each table.
    private static boolean contains(Map<Key, Integer> grants, Key key, int modes) {
        var anyTable = LockRequest.anyTableOf(key);
        int onAll =
                anyTable == null ? 0 : grants.getOrDefault(anyTable, 0) & 1 << TableLockMode.SHARE;
        return ((grants.getOrDefault(key, 0) | onAll) & modes) != 0;
    }

    private @Nullable Reservation reservationOf(Key key) {
        return reservations.isEmpty() || !LockRequest.isRow(key)
                ? null
                : reservations.get(LockRequest.reservation(key));
    }

    /// Whether a request for this key must wait for a reclaim. Any thread.
    boolean isReserved(Key key) {
        return reservationOf(key) != null;
    }

    /// Adds a reservation. Returns false if the history is dropped already.
    boolean reserve(Owner owner, Key name) {
        var reservation = reservations.get(name);
        if (reservation == null) {
            if (granted == null) {
                return false;
            }
            var covered = new HashMap<>(granted);
            covered.keySet().removeIf(key -> !LockRequest.reservation(key).equals(name));
            reservation = new Reservation(new HashSet<>(), covered);
            reservations.put(name, reservation);
        }
        reservation.owners.add(owner);
        return true;
    }

    /// Ends all reservations of an owner.
    void unreserve(Owner owner) {
        if (!reservations.isEmpty()) {
            reservations.values().removeIf(one -> one.owners.remove(owner) && one.owners.isEmpty());
        }
    }

    Set<Owner> reservers() {
        var owners = new HashSet<Owner>();
        reservations.values().forEach(reservation -> owners.addAll(reservation.owners));
        return owners;
    }
}
