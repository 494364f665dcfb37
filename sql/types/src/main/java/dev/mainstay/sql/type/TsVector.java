package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.CheckedByteStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A tsvector: distinct lexemes in the order of their UTF-8 bytes, each with its ascending
/// positions. A position holds its weight in the two bits above the number, from 0 for D to 3 for
/// A.
///
/// The value keeps its binary wire format, so reading a stored vector creates no object for each
/// lexeme.
public final class TsVector {

    public static final int POSITION_MAX = (1 << 14) - 1;
    public static final int POSITIONS_PER_LEXEME_MAX = 256;
    public static final int LEXEME_BYTES_MAX = 2046;

    /// The letters of the weights 0 to 3.
    public static final String WEIGHTS = "DCBA";

    private static final int DATA_BYTES_MAX = (1 << 20) - 1;

    private final byte[] bytes;

    /// The offset of each lexeme's first byte, and of the zero byte that ends the lexeme.
    private final int[] starts;

    private final int[] ends;

    /// Collects lexemes in any order, and merges the positions of equal lexemes.
    public static final class Builder {

        private final Map<String, IntStream.Builder> positions = new HashMap<>();

        public Builder add(String lexeme, int... more) {
            Interrupts.check();
            var known = positions.computeIfAbsent(lexeme, _ -> IntStream.builder());
            for (int position : more) {
                known.add(position);
            }
            return this;
        }

        public TsVector build() {
            var lexemes = new CheckedList<>(positions.keySet());
            lexemes.sort(Texts::compare);
            var out = new CheckedByteStream(4 + 16 * lexemes.size());
            out.writeBytes(ByteBuffer.allocate(4).putInt(lexemes.size()).array());
            for (var lexeme : lexemes) {
                var utf8 = lexeme.getBytes(StandardCharsets.UTF_8);
                checkLexeme(utf8.length);
                var all = Objects.requireNonNull(positions.get(lexeme)).build().toArray();
                var kept = distinct(all);
                var entry = ByteBuffer.allocate(utf8.length + 3 + 2 * kept.length);
                entry.put(utf8).put((byte) 0).putShort((short) kept.length);
                for (int position : kept) {
                    entry.putShort((short) position);
                }
                out.writeBytes(entry.array());
            }
            return decode(out.toByteArray());
        }

        /// Sorts positions by their numbers. Of equal numbers the highest weight stays, except at
        /// the last possible number, where the first one stays.
        private static int[] distinct(int[] positions) {
            var order = new long[positions.length];
            for (int i = 0; i < order.length; i++) {
                int number = number(positions[i]);
                long rank = number == POSITION_MAX ? i : 3 - weight(positions[i]);
                order[i] = (long) number << 48 | rank << 16 | positions[i];
            }
            Arrays.sort(order);
            int count = 0;
            for (int i = 0; i < order.length && count < POSITIONS_PER_LEXEME_MAX; i++) {
                if (i == 0 || order[i] >> 48 != order[i - 1] >> 48) {
                    positions[count++] = (int) order[i] & 0xFFFF;
                }
            }
            return Arrays.copyOf(positions, count);
        }
    }

    private TsVector(byte[] bytes, int[] starts, int[] ends) {
        this.bytes = bytes;
        this.starts = starts;
        this.ends = ends;
    }

    /// Reads and checks the binary wire format, and takes ownership of the array.
    public static TsVector decode(byte[] binary) {
        if (binary.length < 4) {
            throw StatementErrors.messageTooShort();
        }
        int count = ByteBuffer.wrap(binary).getInt();
        if (count < 0 || count > binary.length / 3) {
            throw count < 0
                    ? SqlErrors.internal("invalid size of tsvector")
                    : StatementErrors.messageTooShort();
        }
        var vector = new TsVector(binary, new int[count], new int[count]);
        int at = 4;
        boolean isSorted = true;
        for (int i = 0; i < count; i++) {
            at = vector.readEntry(i, at);
            isSorted &=
                    i == 0
                            || vector.compare(i, binary, vector.starts[i - 1], vector.ends[i - 1])
                                    > 0;
        }
        if (at != binary.length) {
            throw BinaryInput.malformed();
        }
        if (at > DATA_BYTES_MAX && vector.dataBytes() > DATA_BYTES_MAX) {
            throw SqlErrors.limitExceeded(
                    "string is too long for tsvector (%d bytes, max %d bytes)"
                            .formatted(vector.dataBytes(), DATA_BYTES_MAX));
        }
        return isSorted ? vector : vector.toBuilder().build();
    }

    /// Like [#decode], for a stored vector, which is valid and sorted.
    public static TsVector load(byte[] stored) {
        int count = ByteBuffer.wrap(stored).getInt();
        var vector = new TsVector(stored, new int[count], new int[count]);
        for (int i = 0, at = 4; i < count; i++) {
            vector.starts[i] = at;
            while (stored[at] != 0) {
                at++;
            }
            vector.ends[i] = at;
            at += 3 + 2 * vector.int2(at + 1);
        }
        return vector;
    }

    /// Notes where an entry lies, checks the entry, and returns the offset after it.
    private int readEntry(int index, int start) {
        int end = start;
        int bits = 0;
        while (end < bytes.length && bytes[end] != 0) {
            bits |= bytes[end++];
        }
        if (end + 3 > bytes.length) {
            throw StatementErrors.messageTooShort();
        }
        if (bits < 0) {
            BinaryInput.text(bytes, start, end - start);
        }
        checkLexeme(end - start);
        starts[index] = start;
        ends[index] = end;
        int count = positionCount(index);
        if (count > POSITIONS_PER_LEXEME_MAX) {
            throw SqlErrors.internal("unexpected number of tsvector positions");
        }
        int next = end + 3 + 2 * count;
        if (next > bytes.length) {
            throw StatementErrors.messageTooShort();
        }
        for (int at = end + 5; at < next; at += 2) {
            if (number(int2(at)) <= number(int2(at - 2))) {
                throw SqlErrors.internal("position information is misordered");
            }
        }
        return next;
    }

    private static void checkLexeme(int length) {
        if (length > LEXEME_BYTES_MAX) {
            throw SqlErrors.limitExceeded(
                    "word is too long (%d bytes, max %d bytes)"
                            .formatted(length, LEXEME_BYTES_MAX));
        }
    }

    /// Returns a position without its weight.
    public static int number(int position) {
        return position & POSITION_MAX;
    }

    public static int weight(int position) {
        return position >> 14;
    }

    /// Combines a number and a weight. A number that is too large becomes the largest.
    public static int position(int number, int weight) {
        return weight << 14 | Math.min(number, POSITION_MAX);
    }

    /// Returns the binary wire format, which must not be modified.
    public byte[] bytes() {
        return bytes;
    }

    /// Returns the number of lexemes.
    public int size() {
        return starts.length;
    }

    public String lexeme(int index) {
        return new String(
                bytes, starts[index], ends[index] - starts[index], StandardCharsets.UTF_8);
    }

    public int positionCount(int index) {
        return int2(ends[index] + 1);
    }

    /// Returns a new array with a lexeme's positions.
    public int[] positions(int index) {
        var positions = new int[positionCount(index)];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = int2(ends[index] + 3 + 2 * i);
        }
        return positions;
    }

    /// Returns the index of the first lexeme that is not less than `utf8`.
    public int ceiling(byte[] utf8) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compare(middle, utf8, 0, utf8.length) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Returns true if a lexeme exists at `index`, and equals `utf8` or has it as a wanted prefix.
    public boolean hasAt(int index, byte[] utf8, boolean isPrefix) {
        if (index >= size()) {
            return false;
        }
        int end = isPrefix ? Math.min(ends[index], starts[index] + utf8.length) : ends[index];
        return Arrays.equals(bytes, starts[index], end, utf8, 0, utf8.length);
    }

    public Builder toBuilder() {
        var builder = new Builder();
        for (int i = 0; i < size(); i++) {
            builder.add(lexeme(i), positions(i));
        }
        return builder;
    }

    /// Returns bytes that sort as PostgreSQL sorts vectors, which is first by their size in its
    /// storage. No key is a prefix of another. Part of the disk format.
    public byte[] sortKey() {
        var key = ByteBuffer.allocate(4 + bytes.length + size());
        key.putInt(4 * size() + dataBytes()).putInt(size());
        for (int i = 0; i < size(); i++) {
            key.put((byte) (positionCount(i) > 0 ? 0 : 1));
            key.put(bytes, starts[i], ends[i] + 1 - starts[i]).putShort((short) ~positionCount(i));
            for (int position : positions(i)) {
                key.putShort((short) ~(number(position) << 2 | weight(position)));
            }
        }
        return key.array();
    }

    /// Returns the bytes that lexemes and positions take in PostgreSQL, which aligns the positions.
    private int dataBytes() {
        int total = 0;
        for (int i = 0; i < size(); i++) {
            total += ends[i] - starts[i];
            if (positionCount(i) > 0) {
                total += (total & 1) + 2 + 2 * positionCount(i);
            }
        }
        return total;
    }

    private int compare(int index, byte[] other, int from, int to) {
        return Arrays.compareUnsigned(bytes, starts[index], ends[index], other, from, to);
    }

    private int int2(int at) {
        return (bytes[at] & 0xFF) << 8 | (bytes[at + 1] & 0xFF);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TsVector vector && Arrays.equals(bytes, vector.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
