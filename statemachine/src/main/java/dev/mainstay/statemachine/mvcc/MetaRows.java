package dev.mainstay.statemachine.mvcc;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Encodes the column family `meta`: `p` maps to the [StateMetadata], `s name` to a setting, and `m
/// n` to the revision at which the LSN reached `n` MB. Also encodes the keys of `outcome_age`,
/// which are a revision and a log index. The byte store reserves the key `i`.
public final class MetaRows {

    private static final byte METADATA = 'p';
    private static final byte SETTING = 's';
    private static final byte MEGABYTE = 'm';
    private static final byte COLLECTED_INTENTS = 'g';
    private static final byte CLOCK_JUMPS = 'j';
    private static final byte CORRECTED_CLOCK = 'k';
    private static final byte TIMESTAMP = 't';

    private MetaRows() {}

    public static byte[] metadata() {
        return new byte[] {METADATA};
    }

    /// Returns the key of the row that names the last row of [IntentChanges] that garbage
    /// collection has deleted.
    static byte[] collectedIntents() {
        return new byte[] {COLLECTED_INTENTS};
    }

    /// Returns the key of the [ClockJumps].
    public static byte[] clockJumps() {
        return new byte[] {CLOCK_JUMPS};
    }

    /// Returns the key of the [CorrectedClock].
    static byte[] correctedClock() {
        return new byte[] {CORRECTED_CLOCK};
    }

    /// Returns the key of the time that the [CorrectedClock] showed at a commit.
    static byte[] timestamp(long commitMicros) {
        return numbered(TIMESTAMP, commitMicros);
    }

    public static byte[] setting(String name) {
        var bytes = name.getBytes(StandardCharsets.UTF_8);
        var row = new byte[bytes.length + 1];
        row[0] = SETTING;
        System.arraycopy(bytes, 0, row, 1, bytes.length);
        return row;
    }

    static String settingName(byte[] row) {
        return new String(row, 1, row.length - 1, StandardCharsets.UTF_8);
    }

    public static byte[] megabyte(long number) {
        return numbered(MEGABYTE, number);
    }

    private static byte[] numbered(byte kind, long number) {
        var row = new byte[9];
        row[0] = kind;
        BigEndian.int64(row, 1, number);
        return row;
    }

    public static byte[] number(long value) {
        var row = new byte[8];
        BigEndian.int64(row, 0, value);
        return row;
    }

    public static long number(byte[] row) {
        return BigEndian.int64(row, 0);
    }

    public static byte[] outcomeAge(long revision, long index) {
        var row = new byte[16];
        BigEndian.int64(row, 0, revision);
        BigEndian.int64(row, 8, index);
        return row;
    }

    static long revisionOfOutcomeAge(byte[] row) {
        return BigEndian.int64(row, 0);
    }

    /// The smallest byte string greater than all that begin with `prefix`, if `prefix` begins with
    /// a byte below 255.
    static byte[] endOfPrefix(byte[] prefix) {
        int last = prefix.length - 1;
        while (prefix[last] == (byte) 0xFF) {
            last--;
        }
        var end = Arrays.copyOf(prefix, last + 1);
        end[last]++;
        return end;
    }
}
