package dev.mainstay.statemachine.mvcc;

import dev.mainstay.statemachine.storage.ByteCursor;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A snapshot of the state, readable from any thread until it is closed. Holding a view is cheap,
/// but keeps old versions and files alive.
///
/// A method with a revision parameter reads as of that revision. The revision must be at least the
/// key's floor, [#kvFloor] or [#historyFloor], and at most `position().revision()`. Callers check
/// this first; otherwise the method throws [IllegalArgumentException].
public interface ReadView extends AutoCloseable {

    Position position();

    /// Reads of KV keys below this revision are refused as compacted. At least [#historyFloor].
    long kvFloor();

    /// Reads of any key below this revision are refused.
    long historyFloor();

    /// Commands whose `since` is below this revision are refused, because their verdicts may be
    /// forgotten.
    long outcomeFloor();

    @Nullable Version get(Key key);

    @Nullable Version get(Key key, long revision);

    /// Returns the stored record of a SQL key: an 8-byte revision, then the value. The caller must
    /// not change the array.
    byte @Nullable [] record(byte[] key);

    /// Scans the stored records of the SQL keys `from <= key < to`. The caller closes the cursor.
    ByteCursor records(byte[] from, byte @Nullable [] to, boolean descending);

    /// Scans the keys of `range` in order as of `revision`, until `visitor` returns false.
    void scan(KeyRange range, long revision, boolean descending, Visitor visitor);

    /// The number of keys in `range` as of `revision`.
    long count(KeyRange range, long revision);

    /// Returns how many more keys `range` has now than at revision `since`, which must be readable.
    /// Reads only the changes since then, and no values. The range must be one of etcd's keys.
    long growth(KeyRange range, long since);

    /// Returns whether [#history] and the methods with a revision parameter work.
    default boolean hasHistory() {
        return false;
    }

    /// Returns the history of this state. Views of another node's state have none.
    default History history() {
        throw new UnsupportedOperationException("not a state of this node");
    }

    Optional<LeaseState> lease(long id);

    /// All leases, by id.
    List<LeaseState> leases();

    /// Returns the keys attached to a lease, in key order. The list may be incomplete once it
    /// reaches `bytesMax` bytes.
    List<Key> leaseKeys(long id, long bytesMax);

    /// The value of a replicated setting, or null.
    byte @Nullable [] setting(String name);

    /// All settings whose names begin with `prefix`, by name.
    List<Setting> settings(String prefix);

    @Override
    void close();

    /// A lease as it is stored. `ttlSeconds` is what was granted.
    record LeaseState(long id, long ttlSeconds) {}

    record Setting(String name, byte[] value) {}

    /// Receives what a scan finds.
    interface Visitor {

        /// False stops the scan.
        boolean visit(Key key, Version version);
    }
}
