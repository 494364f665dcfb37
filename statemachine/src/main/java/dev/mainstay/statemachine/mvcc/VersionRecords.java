package dev.mainstay.statemachine.mvcc;

import java.util.Arrays;

/// The stored forms of one version: in `current` under the key alone, in `ended` under the revision
/// that superseded or deleted it and the key, so that what is written together lies together. Both
/// have `mod create version lease value`, and of SQL's keys `mod value`. All numbers are 64-bit
/// big-endian.
///
/// `ended_key` has the escaped key and such a revision, and no value: of every deletion, and of one
/// in four of the other changes. There a search for a version of the past begins.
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

    /// Whether `revision` came before the key was created. SQL's records do not say it: then the
    /// search for an older version finds none.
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

    /// The place in `ended` behind all versions that ended at `revision` or earlier.
    public static byte[] endedAfter(long revision) {
        var row = new byte[8];
        BigEndian.int64(row, 0, revision == Long.MAX_VALUE ? revision : revision + 1);
        return row;
    }

    /// Whether a revision that ended a version has a row in `ended_key`. Deletions always have one.
    /// For other changes the hash of the revision decides, not a counter, so that no regular order
    /// of writes leaves a key without any.
    public static boolean isNoted(long end, boolean isDeletion) {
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

    /// Keeps the order of keys and lets none be the beginning of another: 0 becomes `0 255`, the
    /// end is `0 0`.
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

    /// The key of a row of `ended_key`.
    static Key unescape(byte[] row) {
        int end = row.length - 10;
        var bytes = new byte[end];
        int size = 0;
        for (int at = 0; at < end; at++) {
            bytes[size++] = row[at];
            if (row[at] == 0) {
                at++;
            }
        }
        return Key.wrap(size == end ? bytes : Arrays.copyOf(bytes, size));
    }
}
