package dev.mainstay.sql.row;

import dev.mainstay.sql.type.FloatVector;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.SparseVector;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes a table's rows. Immutable. A row consists of:
///
/// - a byte for the format: 1, or 2 if the row has a [LargeValue]; plus 4 if the row ends with its
///   `xmin` in four bytes;
/// - the number of columns as a varint. Columns that were added later read as their missing value;
/// - the null bitmap, lowest bit first;
/// - the fixed-size columns, which take their space even when NULL. Every bit pattern of that space
///   is a finite interval, so an infinite one has the null bit, and its sign in the first byte;
/// - the other columns, unless NULL: a varint length and the bytes. In format 2 the varint is twice
///   the length, plus 1 if the bytes are a [LargeValue.Reference].
///
/// The largest values of a row are stored outside it, until the others are small enough.
public final class RowCodec implements RowFormat {

    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_REFERENCES = 2;
    private static final int WITH_XMIN = 4;

    private final ValueFormat[] forms;

    /// Each form's width, which a scan needs too often to ask for it.
    private final int[] widths;

    private final @Nullable Object[] missing;

    /// For a fixed-size column, its offset behind the null bitmap. For another column, the number
    /// of variable-size columns before it.
    private final int[] offsets;

    /// At index n, the total width of the fixed-size columns among the first n.
    private final int[] fixed;

    /// @param types the columns' types in attribute order, dropped columns included
    /// @param missing each column's value in rows that are older than the column
    public RowCodec(List<PgType> types, @Nullable Object[] missing) {
        int count = types.size();
        this.missing = missing;
        forms = new ValueFormat[count];
        widths = new int[count];
        offsets = new int[count];
        fixed = new int[count + 1];
        int varying = 0;
        for (int i = 0; i < count; i++) {
            forms[i] = ValueFormat.of(types.get(i));
            int width = forms[i].width();
            widths[i] = width;
            offsets[i] = width == 0 ? varying++ : fixed[i];
            fixed[i + 1] = fixed[i] + width;
        }
    }

    @Override
    public byte[] encode(@Nullable Object[] row, LargeValueSink sink) {
        byte[][] parts = new byte[forms.length][];
        var outside = new BitSet(0);
        long inside = 0;
        for (int i = 0; i < parts.length; i++) {
            var value = row[i];
            if (value instanceof LargeValue large) {
                parts[i] = large.reference().encode();
                outside.set(i);
            } else if (value != null && widths[i] == 0) {
                parts[i] =
                        sink.allowsSearchable()
                                ? forms[i].searchableBytes(value)
                                : forms[i].bytes(value);
                if (parts[i].length > inlineBytesMax(value, sink)) {
                    // Storing it at once leaves only one large copy in memory.
                    parts[i] = sink.store(parts[i]).encode();
                    outside.set(i);
                } else {
                    inside += parts[i].length;
                }
            }
        }
        while (inside > sink.rowBytesMax()) {
            int largest = largest(parts, outside);
            if (parts[largest].length <= LargeValue.Reference.BYTES) {
                break;
            }
            inside -= parts[largest].length;
            parts[largest] = sink.store(parts[largest]).encode();
            outside.set(largest);
        }
        return assemble(row, parts, outside);
    }

    /// Returns the size above which a value leaves any row. An embedding leaves at 2 kB, as in
    /// PostgreSQL, because most scans and updates of its table do not need it.
    private static int inlineBytesMax(Object value, LargeValueSink sink) {
        return value instanceof FloatVector || value instanceof SparseVector
                ? Math.max(LargeValue.Reference.BYTES, sink.rowBytesMax() / 4)
                : sink.rowBytesMax();
    }

    /// Returns the column of the largest value that is still within the row.
    private static int largest(byte[][] parts, BitSet outside) {
        int largest = -1;
        for (int i = 0; i < parts.length; i++) {
            if (parts[i] != null
                    && !outside.get(i)
                    && (largest < 0 || parts[i].length > parts[largest].length)) {
                largest = i;
            }
        }
        return largest;
    }

    /// @param parts the bytes of the variable-size values, or of their references
    private byte[] assemble(@Nullable Object[] row, byte[][] parts, BitSet outside) {
        int count = forms.length;
        int flagBits = outside.isEmpty() ? 0 : 1;
        int begin = 1 + varintBytes(count) + (count + 7) / 8;
        int size = begin + fixed[count];
        for (var part : parts) {
            if (part != null) {
                size = Math.addExact(size, varintBytes(part.length << flagBits) + part.length);
            }
        }
        var bytes = new byte[size];
        bytes[0] = (byte) (outside.isEmpty() ? FORMAT : FORMAT_WITH_REFERENCES);
        int at = varint(bytes, 1, count);
        int end = begin + fixed[count];
        for (int i = 0; i < count; i++) {
            var value = row[i];
            if (value == null) {
                bytes[at + (i >> 3)] |= (byte) (1 << (i & 7));
            } else if (widths[i] > 0 && value instanceof Interval span && !span.isFinite()) {
                bytes[at + (i >> 3)] |= (byte) (1 << (i & 7));
                bytes[begin + offsets[i]] = (byte) span.infinitySign();
            } else if (widths[i] > 0) {
                forms[i].write(bytes, begin + offsets[i], value);
            } else {
                end = varint(bytes, end, (parts[i].length << flagBits) | (outside.get(i) ? 1 : 0));
                System.arraycopy(parts[i], 0, bytes, end, parts[i].length);
                end += parts[i].length;
            }
        }
        return bytes;
    }

    @Override
    public @Nullable Object decode(
            byte[] key, byte[] bytes, int offset, int column, LargeValue.Chunks chunks) {
        int count = count(bytes, offset);
        if (column >= count) {
            return missing[column];
        }
        int bits = offset + 1 + varintBytes(count);
        int begin = bits + (count + 7) / 8;
        if (isNull(bytes, bits, column)) {
            return nullOrInfinity(bytes, begin, column);
        }
        int width = widths[column];
        if (width > 0) {
            int from = begin + offsets[column];
            return forms[column].read(bytes, from, from + width);
        }
        int at = begin + fixed[count];
        int flagBits = flagBits(bytes, offset);
        for (int i = 0; i < column; i++) {
            if (widths[i] == 0 && !isNull(bytes, bits, i)) {
                at = skip(bytes, at, flagBits);
            }
        }
        int header = readVarint(bytes, at);
        return read(forms[column], bytes, at + varintBytes(header), header, flagBits, chunks);
    }

    /// Returns the end of the variable-size value at an offset. Most have a header of one byte.
    private static int skip(byte[] bytes, int at, int flagBits) {
        if (bytes[at] >= 0) {
            return at + 1 + (bytes[at] >> flagBits);
        }
        int header = readVarint(bytes, at);
        return at + varintBytes(header) + (header >> flagBits);
    }

    /// Reads a column whose null bit is set.
    private @Nullable Interval nullOrInfinity(byte[] bytes, int begin, int column) {
        int sign = widths[column] == 0 ? 0 : bytes[begin + offsets[column]];
        return sign == 0 ? null : Interval.infinite(sign > 0);
    }

    /// Reads a variable-size value or its reference.
    ///
    /// @param header the varint in front of the bytes
    private static Object read(
            ValueFormat form,
            byte[] bytes,
            int from,
            int header,
            int flagBits,
            LargeValue.Chunks chunks) {
        return (header & flagBits) == 0
                ? form.read(bytes, from, from + (header >> flagBits))
                : new LargeValue(LargeValue.Reference.decode(bytes, from), form, chunks);
    }

    /// Returns how many low bits of the row's lengths are flags.
    private static int flagBits(byte[] bytes, int offset) {
        return (bytes[offset] & FORMAT) != 0 ? 0 : 1;
    }

    @Override
    public void decodeAll(
            byte[] key,
            byte[] bytes,
            int offset,
            @Nullable Object[] row,
            LargeValue.Chunks chunks) {
        int count = count(bytes, offset);
        int bits = offset + 1 + varintBytes(count);
        int begin = bits + (count + 7) / 8;
        int at = begin + fixed[Math.min(count, forms.length)];
        int flagBits = flagBits(bytes, offset);
        for (int i = 0; i < forms.length; i++) {
            if (i >= count) {
                row[i] = missing[i];
            } else if (isNull(bytes, bits, i)) {
                row[i] = nullOrInfinity(bytes, begin, i);
            } else if (widths[i] > 0) {
                int from = begin + offsets[i];
                row[i] = forms[i].read(bytes, from, from + widths[i]);
            } else {
                int header = readVarint(bytes, at);
                at += varintBytes(header);
                row[i] = read(forms[i], bytes, at, header, flagBits, chunks);
                at += header >> flagBits;
            }
        }
    }

    @Override
    public boolean hasLargeValues(byte[] bytes, int offset) {
        return (bytes[offset] & FORMAT_WITH_REFERENCES) != 0;
    }

    /// Returns an encoded row with an `xmin` of its own.
    public static byte[] withXmin(byte[] row, long xmin) {
        var longer =
                ByteBuffer.allocate(row.length + Integer.BYTES).put(row).putInt((int) xmin).array();
        longer[0] |= WITH_XMIN;
        return longer;
    }

    public static boolean hasXmin(byte[] bytes, int offset) {
        return (bytes[offset] & WITH_XMIN) != 0;
    }

    public static long xmin(byte[] bytes) {
        return Integer.toUnsignedLong(ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES));
    }

    @Override
    public void moveLargeValues(byte[] row, int storage) {
        if (!hasLargeValues(row, 0)) {
            return;
        }
        int count = count(row, 0);
        int at = 1 + varintBytes(count) + (count + 7) / 8 + fixed[count];
        while (at < row.length - (hasXmin(row, 0) ? Integer.BYTES : 0)) {
            int header = readVarint(row, at);
            at += varintBytes(header);
            if ((header & 1) != 0) {
                var moved = LargeValue.Reference.decode(row, at).in(storage).encode();
                System.arraycopy(moved, 0, row, at, moved.length);
            }
            at += header >> 1;
        }
    }

    @Override
    public int columns() {
        return forms.length;
    }

    private static int count(byte[] bytes, int offset) {
        int format = bytes[offset] & ~WITH_XMIN;
        if (format != FORMAT && format != FORMAT_WITH_REFERENCES) {
            throw new IllegalStateException("unknown format of rows: " + bytes[offset]);
        }
        return readVarint(bytes, offset + 1);
    }

    private static boolean isNull(byte[] bytes, int bits, int column) {
        return (bytes[bits + (column >> 3)] >> (column & 7) & 1) != 0;
    }

    private static int varintBytes(int value) {
        int bits = Math.max(1, Integer.SIZE - Integer.numberOfLeadingZeros(value));
        return (bits + 6) / 7;
    }

    private static int varint(byte[] bytes, int at, int value) {
        int next = at;
        int rest = value;
        while (rest > 0x7F) {
            bytes[next++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[next++] = (byte) rest;
        return next;
    }

    private static int readVarint(byte[] bytes, int at) {
        int value = bytes[at];
        if (value >= 0) {
            return value;
        }
        value &= 0x7F;
        for (int next = at + 1, shift = 7; ; next++, shift += 7) {
            value |= (bytes[next] & 0x7F) << shift;
            if (bytes[next] >= 0) {
                return value;
            }
        }
    }
}
