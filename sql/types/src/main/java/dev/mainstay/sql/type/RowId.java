package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The value of the system column `ctid`: it names one version of a stored row.
///
/// A row has no block and no offset here, and its key does not fit into the 48 bits of a `tid`. So
/// the text has the usual form with longer numbers, the key and the version, and there is no binary
/// form. A `tid` such as `(0,1)` names no row, and comparing it with a `ctid` fails with 0A000.
///
/// Bulk readers split a table at [block boundaries][#isBlockBoundary]. For them all rows lie inside
/// block 0. Any spread over more blocks would lose rows, because a reader may stop at the table's
/// size, which is an estimate that differs between nodes and moments.
///
/// @param version a hash of the row's bytes, or [#ANY_VERSION]. The revision would not do, because
///   a transaction's own rows get theirs only at the commit. The key alone tells rows apart
public record RowId(Bytes key, long version) implements Comparable<RowId> {
    /// Equals every version of the row, for WHERE CURRENT OF.
    public static final long ANY_VERSION = 0;

    /// Sorts after every row, and before the end of block 0.
    public static final RowId AFTER_ALL =
            new RowId(Bytes.wrap(new byte[] {'u', 0, 0, 0, 0, 0}), ANY_VERSION);

    /// `(0,0)`, which lies before every row in PostgreSQL too.
    private static final Long BEFORE_ALL = 0L;

    /// The most rows that a block of PostgreSQL holds.
    private static final int BLOCK_ROWS_MAX = 291;

    /// Converting longer keys to and from decimal digits would take too long.
    private static final int PRINTED_BYTES_MAX = 8_192;

    /// The first byte of the keys of tables, and the fewest bytes of such a key.
    private static final byte TABLE = 't';

    private static final int KEY_BYTES_MIN = 6;

    /// Returns the id of the row whose stored value begins at `offset`.
    public static RowId of(byte[] key, byte[] value, int offset) {
        // FNV-1a. Clients and tables keep these values, so the hash must not change.
        long hash = 0xCBF2_9CE4_8422_2325L;
        for (int i = offset; i < value.length; i++) {
            hash = (hash ^ (value[i] & 0xFF)) * 0x100_0000_01B3L;
        }
        return new RowId(Bytes.wrap(key), Math.max(1, hash & Long.MAX_VALUE));
    }

    /// Returns the id with these two numbers as its text, or null if they are not those of an id.
    static @Nullable RowId parse(String key, String version) {
        if (!isDigits(key, 3 * PRINTED_BYTES_MAX) || !isDigits(version, 19)) {
            return null;
        }
        var bytes = new BigInteger(key).toByteArray();
        var number = new BigInteger(version);
        return bytes.length >= KEY_BYTES_MIN && bytes[0] == TABLE && number.bitLength() < Long.SIZE
                ? new RowId(Bytes.wrap(bytes), number.longValue())
                : null;
    }

    private static boolean isDigits(String text, int lengthMax) {
        return !text.isEmpty()
                && text.length() <= lengthMax
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    String text() {
        if (key.length() > PRINTED_BYTES_MAX) {
            throw SqlException.unsupported("printing the ctid of a row with so long a key");
        }
        return "(" + new BigInteger(1, key.bytes()) + "," + version + ")";
    }

    /// Returns the form in which a table stores the id. It is part of the disk format.
    byte[] store() {
        return ByteBuffer.allocate(Long.BYTES + key.length())
                .putLong(version)
                .put(key.bytes())
                .array();
    }

    /// Reads what [#store] has returned. Returns null for any other bytes.
    static @Nullable RowId load(byte[] stored) {
        return stored.length < Long.BYTES + KEY_BYTES_MIN
                        || stored[0] < 0
                        || stored[Long.BYTES] != TABLE
                ? null
                : new RowId(
                        Bytes.wrap(Arrays.copyOfRange(stored, Long.BYTES, stored.length)),
                        ByteBuffer.wrap(stored).getLong());
    }

    /// Returns the number of a `tid` that is no row's ctid.
    ///
    /// @param use names what needs the number, for the error
    public static long number(Object tid, String use) {
        if (tid instanceof RowId) {
            throw SqlException.unsupported(use + " a value of ctid").withHint("Cast it to text.");
        }
        return (long) tid;
    }

    /// Compares two values of the type `tid`.
    static int compare(Object a, Object b) {
        if (a instanceof RowId x && b instanceof RowId y) {
            return x.compareTo(y);
        }
        if (a instanceof Long x && b instanceof Long y) {
            return x.compareTo(y);
        }
        var address = a instanceof RowId ? b : a;
        if (!isBlockBoundary(address)) {
            throw notComparable();
        }
        int rowOrder = address.equals(BEFORE_ALL) ? 1 : -1;
        return a instanceof RowId ? rowOrder : -rowOrder;
    }

    /// Returns whether a `tid` lies before or after all rows of its block, as `(7,0)` and
    /// `(7,65535)` do. Such a value names no row in PostgreSQL either.
    public static boolean isBlockBoundary(Object tid) {
        return tid instanceof Long address
                && ((address & 0xFFFF) == 0 || (address & 0xFFFF) > BLOCK_ROWS_MAX);
    }

    /// Hashes a value of the type `tid`.
    public static long hash(Object tid) {
        return tid instanceof RowId id ? Arrays.hashCode(id.key.bytes()) : (long) tid;
    }

    public static SqlException notComparable() {
        return SqlException.unsupported("comparing ctid with a block and an offset");
    }

    @Override
    public int compareTo(RowId other) {
        int order = key.compareTo(other.key);
        return order != 0 || version == ANY_VERSION || other.version == ANY_VERSION
                ? order
                : Long.compare(version, other.version);
    }
}
