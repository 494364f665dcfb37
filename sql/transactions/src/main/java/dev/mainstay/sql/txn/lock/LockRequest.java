package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A lock on one key in one mode. Rows and catalog objects are locked by their keys in the store.
/// Tables and advisory locks use keys with a first byte that no stored key has.
///
/// A set of modes is an `int` with the bit `1 << mode` for each.
///
/// @param mode for a table a [TableLockMode]; for anything else the number of a `RowLockMode`
public record LockRequest(Key key, int mode) {
    public static final byte TABLE = 0;
    public static final byte ADVISORY = 1;
    private static final byte RESERVATION = 2;

    /// The second byte of the key of a replication slot's lock. Other advisory locks have 1 and 2.
    public static final byte SLOT = 3;

    /// The number of no relation. DDL locks it in place of the objects that it changes, and a wait
    /// for its holders is one for the holders of every table in the database.
    public static final int ANY_TABLE = 0;

    /// The lengths of the keys of table and advisory locks, without their database.
    static final int TABLE_BYTES = 5;

    public static final int ADVISORY_BYTES = 10;

    /// PostgreSQL's conflict matrix: for each mode of a table lock, the modes that conflict with
    /// it.
    private static final int[] TABLE_CONFLICTS = {
        0,
        bits(8),
        bits(7, 8),
        bits(5, 6, 7, 8),
        bits(4, 5, 6, 7, 8),
        bits(3, 4, 6, 7, 8),
        bits(3, 4, 5, 6, 7, 8),
        bits(2, 3, 4, 5, 6, 7, 8),
        bits(1, 2, 3, 4, 5, 6, 7, 8),
        // The session that waits for holders has mode 4 itself.
        bits(3, 6, 7, 8),
        bits(1, 2, 3, 5, 6, 7, 8)
    };

    /// The conflict matrix of row locks.
    private static final int[] ROW_CONFLICTS = {
        bits(5, 6),
        bits(4, 5),
        bits(3, 4, 5, 6),
        bits(2, 3, 4, 5, 6),
        bits(1, 2, 3, 4, 5, 6),
        bits(0, 1, 2, 3, 4, 5, 6),
        bits(0, 2, 3, 4, 5, 6),
        bits(8),
        bits(7)
    };

    /// REMOVAL and REWRITE.
    public static final int WRITE_MODES = bits(5, 6);

    public static LockRequest ofTable(int database, int relation, int mode) {
        var key = ByteBuffer.allocate(TABLE_BYTES).put(TABLE).putInt(relation);
        return new LockRequest(DatabaseKeys.suffixed(database, key.array()), mode);
    }

    /// Returns the key of [#ANY_TABLE] in the database of a table's lock, or null for other locks.
    static @Nullable Key anyTableOf(Key key) {
        return key.bytes()[0] == TABLE
                ? ofTable(DatabaseKeys.suffix(key, TABLE_BYTES), ANY_TABLE, 0).key
                : null;
    }

    /// Returns the key that stands, in a reclaim, for all row locks in the table or index of a row.
    /// Reclaiming the key reserves those rows, and reducing it ends the owner's reservations: see
    /// [LockHistory].
    public static Key reservation(Key row) {
        int length = Math.min(row.length(), 1 + Integer.BYTES);
        var key = ByteBuffer.allocate(1 + length).put(RESERVATION).put(row.bytes(), 0, length);
        return Key.wrap(key.array());
    }

    static boolean isReservation(Key key) {
        return key.bytes()[0] == RESERVATION;
    }

    private static int bits(int... modes) {
        int mask = 0;
        for (int mode : modes) {
            mask |= 1 << mode;
        }
        return mask;
    }

    public boolean isTable() {
        return key.bytes()[0] == TABLE;
    }

    public boolean isAdvisory() {
        return isAdvisory(key);
    }

    public static boolean isAdvisory(Key key) {
        return key.bytes()[0] == ADVISORY;
    }

    public static boolean isSlot(Key key) {
        return isAdvisory(key) && key.length() == ADVISORY_BYTES && key.bytes()[1] == SLOT;
    }

    boolean isRow() {
        return isRow(key);
    }

    public static boolean isRow(Key key) {
        return key.bytes()[0] != TABLE && key.bytes()[0] != ADVISORY;
    }

    /// Whether this is the lock that every reader of a table takes.
    public boolean isForReading() {
        return isTable() && mode == TableLockMode.ACCESS_SHARE;
    }

    /// Whether this is a table lock that readers and writers share. Another node may cache it.
    public boolean isWeak() {
        return isTable() && mode <= TableLockMode.ROW_EXCLUSIVE;
    }

    /// Whether the request conflicts with a weak lock.
    public boolean isStrong() {
        return isTable() && mode >= TableLockMode.SHARE;
    }

    /// Whether the request must wait for another owner that holds these modes of a key.
    public boolean conflictsWith(Key locked, int modes) {
        return (conflicts() & modes) != 0
                && (key.equals(locked) || (isWaitForHolders() && key.equals(anyTableOf(locked))));
    }

    /// Whether the request only waits for the present holders: see [TableLockMode#AWAIT_WRITERS].
    public boolean isWaitForHolders() {
        return isTable() && mode >= TableLockMode.AWAIT_WRITERS;
    }

    public int bit() {
        return 1 << mode;
    }

    /// Whether holding these modes of the key makes this request unnecessary. Only row locks
    /// include the weaker modes: SHARE on a table does not include ROW EXCLUSIVE.
    public boolean isIncludedIn(int modes) {
        return (modes & bit()) != 0 || (isRow() && (conflicts() & ~conflicts(key, modes)) == 0);
    }

    /// Returns the modes that conflict with this request.
    int conflicts() {
        return isTable() ? TABLE_CONFLICTS[mode] : ROW_CONFLICTS[mode];
    }

    /// Returns the modes that conflict with any of `modes`.
    static int conflicts(Key key, int modes) {
        int conflicts = 0;
        for (int rest = modes; rest != 0; rest &= rest - 1) {
            conflicts |= new LockRequest(key, Integer.numberOfTrailingZeros(rest)).conflicts();
        }
        return conflicts;
    }
}
