package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.Key;
import java.nio.ByteBuffer;

/// A lock in one mode. Rows and catalog objects are locked by their keys in the store; tables and
/// advisory locks by keys that no stored key begins like.
///
/// A set of modes is an `int` with the bit `1 << mode` for each.
///
/// @param mode of a table 1 (ACCESS SHARE) to 8 (ACCESS EXCLUSIVE), as PostgreSQL counts; of
///   anything else that of a [Strength]
public record LockRequest(Key key, int mode) {
    public static final byte TABLE = 0;
    public static final byte ADVISORY = 1;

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
        bits(1, 2, 3, 4, 5, 6, 7, 8)
    };

    /// The same for row locks.
    private static final int[] ROW_CONFLICTS = {
        bits(5, 6),
        bits(4, 5),
        bits(3, 4, 5, 6),
        bits(2, 3, 4, 5, 6),
        bits(1, 2, 3, 4, 5, 6),
        bits(0, 1, 2, 3, 4, 5, 6),
        bits(0, 2, 3, 4, 5, 6)
    };

    /// REMOVAL and REWRITE.
    public static final int WRITE_MODES = bits(5, 6);

    public static LockRequest ofTable(int relation, int mode) {
        var key = ByteBuffer.allocate(1 + Integer.BYTES).put(TABLE).putInt(relation);
        return new LockRequest(Key.wrap(key.array()), mode);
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

    public int bit() {
        return 1 << mode;
    }

    /// Whether an owner of these modes of the key need not ask for this lock. Only row locks
    /// include the weaker ones: SHARE on a table does not include ROW EXCLUSIVE.
    public boolean isIncludedIn(int modes) {
        return (modes & bit()) != 0 || (isRow() && (conflicts() & ~conflicts(key, modes)) == 0);
    }

    /// The modes that no other owner may hold beside this one.
    int conflicts() {
        return isTable() ? TABLE_CONFLICTS[mode] : ROW_CONFLICTS[mode];
    }

    /// The modes that no other owner may hold beside any of `modes`.
    static int conflicts(Key key, int modes) {
        int conflicts = 0;
        for (int rest = modes; rest != 0; rest &= rest - 1) {
            conflicts |= new LockRequest(key, Integer.numberOfTrailingZeros(rest)).conflicts();
        }
        return conflicts;
    }
}
