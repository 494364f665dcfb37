package dev.mainstay.statemachine.mvcc;

import java.util.Arrays;

/// Encodes the stored records of versions. `current` holds the newest version under its key.
/// `ended` holds an old version under the revision that overwrote or deleted it, followed by the
/// key, so that rows written together are adjacent. A record is `mod create version lease value`,
/// or `mod value` for a SQL key. All numbers are 64-bit big-endian.
///
/// `ended_key` is a sparse index into `ended`, where the search for a past version begins. Its rows
/// are the escaped key and the ending revision, with no value. It lists every deletion, and one in
/// four of the other changes.
public final class VersionRecords {

    /// Where the value begins in a record of one of SQL's keys.
    public static final int SQL_HEADER = 8;

    private static final int HEADER = 32;

    private VersionRecords() {}

    public static byte[] record(Key key, Version version) {
        if (Keyspace.isSql(key.bytes())) {
            var row = new byte[SQL_HEADER + version.value().length];
            BigEndian.int64(row, 0, version.modRevision());
            System.arraycopy(version.value(), 0, row, SQL_HEADER, version.value().length);
            return row;
        }
        var row = new byte[HEADER + version.value().length];
        BigEndian.int64(row, 0, version.modRevision());
        BigEndian.int64(row, 8, version.createRevision());
        BigEndian.int64(row, 16, version.version());
        BigEndian.int64(row, 24, version.lease());
        System.arraycopy(version.value(), 0, row, HEADER, version.value().length);
        return row;
    }

    public static Version version(byte[] key, byte[] row) {
        if (Keyspace.isSql(key)) {
            return Version.ofSql(
                    BigEndian.int64(row, 0), Arrays.copyOfRange(row, SQL_HEADER, row.length));
        }
        return new Version(
                BigEndian.int64(row, 0),
                BigEndian.int64(row, 8),
                BigEndian.int64(row, 16),
                BigEndian.int64(row, 24),
                Arrays.copyOfRange(row, HEADER, row.length));
    }

    public static long modRevision(byte[] row) {
        return BigEndian.int64(row, 0);
    }

    /// Returns whether the key was created after `revision`. SQL records have no create revision,
    /// so the result is false and the search for an older version then finds none.
    static boolean isCreatedAfter(long revision, byte[] key, byte[] row) {
        return !Keyspace.isSql(key) && BigEndian.int64(row, 8) > revision;
    }

    /// The key in `ended` of the version that `end` superseded or deleted.
    public static byte[] ended(long end, Key key) {
        var row = new byte[8 + key.length()];
        BigEndian.int64(row, 0, end);
        System.arraycopy(key.bytes(), 0, row, 8, key.length());
        return row;
    }

    /// Returns the first key of `ended` after all versions that ended at or before `revision`.
    public static byte[] endedAfter(long revision) {
        var row = new byte[8];
        BigEndian.int64(row, 0, revision == Long.MAX_VALUE ? revision : revision + 1);
        return row;
    }

    /// Returns whether a revision that ended a version gets a row in `ended_key`. Deletions always
    /// do. For other changes a hash of the revision decides, because with a counter a regular write
    /// pattern could leave a key without any row.
    public static boolean isIndexed(long end, boolean isDeletion) {
        return isDeletion || (Hash64.of(0, end) & 3) == 0;
    }

    public static byte[] endedKey(Key key, long end) {
        var escaped = escape(key);
        var row = Arrays.copyOf(escaped, escaped.length + 8);
        BigEndian.int64(row, escaped.length, end);
        return row;
    }

    static long endOf(byte[] endedKey) {
        return BigEndian.int64(endedKey, endedKey.length - 8);
    }

    /// Escapes a key so that order is preserved and no key is a prefix of another: 0 becomes `0
    /// 255`, and `0 0` ends the key.
    static byte[] escape(Key key) {
        var bytes = key.bytes();
        int zeros = 0;
        for (byte b : bytes) {
            zeros += b == 0 ? 1 : 0;
        }
        var escaped = new byte[bytes.length + zeros + 2];
        int at = 0;
        for (byte b : bytes) {
            escaped[at++] = b;
            if (b == 0) {
                escaped[at++] = (byte) 0xFF;
            }
        }
        return escaped;
    }

    /// Returns the key whose escaped form begins `row`.
    static Key unescape(byte[] row) {
        var bytes = new byte[row.length];
        int size = 0;
        for (int at = 0; row[at] != 0 || row[at + 1] != 0; at++) {
            bytes[size++] = row[at];
            if (row[at] == 0) {
                at++;
            }
        }
        return Key.wrap(Arrays.copyOf(bytes, size));
    }
}
