package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import java.util.List;

/// A held or awaited lock, as `pg_locks` shows it.
///
/// @param session the process id of its owner
/// @param sinceMillis when the wait began, in milliseconds since 1970; 0 for a held lock
public record LockStatus(int session, LockRequest request, long sinceMillis) {
    /// The names of the table lock modes, by their numbers.
    public static final List<String> MODES =
            List.of(
                    "",
                    "AccessShareLock",
                    "RowShareLock",
                    "RowExclusiveLock",
                    "ShareUpdateExclusiveLock",
                    "ShareLock",
                    "ShareRowExclusiveLock",
                    "ExclusiveLock",
                    "AccessExclusiveLock");

    /// Adds a held lock for each of `modes`.
    public static void addHeld(List<LockStatus> shown, int session, Key key, int modes) {
        boolean isShown = !key.equals(LockRequest.anyTableOf(key));
        int held = isShown ? modes & ((1 << TableLockMode.AWAIT_WRITERS) - 1) : 0;
        for (int rest = held; rest != 0; rest &= rest - 1) {
            var request = new LockRequest(key, Integer.numberOfTrailingZeros(rest));
            shown.add(new LockStatus(session, request, 0));
        }
    }

    /// Returns the oid of the locked table; 0 for other locks, and for a wait for holders.
    public int relation() {
        return request.isTable() && !request.isWaitForHolders()
                ? ByteBuffer.wrap(request.key().bytes()).getInt(1)
                : 0;
    }

    /// Describes an awaited lock for a message. As in `pg_locks`, a wait for a row is a wait for
    /// the blocker's transaction.
    public String describe(int blocker) {
        if (relation() != 0) {
            return MODES.get(request.mode())
                    + " on relation "
                    + Integer.toUnsignedString(relation())
                    + " of database "
                    + Integer.toUnsignedString(database());
        }
        return isAdvisory()
                ? "an advisory lock"
                : "ShareLock on virtual transaction " + blocker + "/0";
    }

    public boolean isAdvisory() {
        return request.key().bytes()[0] == LockRequest.ADVISORY;
    }

    /// Returns the oid of the database of a table lock or an advisory lock.
    public int database() {
        return DatabaseKeys.suffix(
                request.key(), isAdvisory() ? LockRequest.ADVISORY_BYTES : LockRequest.TABLE_BYTES);
    }
}
