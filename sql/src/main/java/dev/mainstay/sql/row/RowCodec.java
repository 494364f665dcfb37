package dev.mainstay.sql.row;

import dev.mainstay.sql.type.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes a table's rows. Immutable. A row consists of:
///
/// - a byte for the format, 1;
/// - the number of columns as a varint. Columns that were added later read as their missing value;
/// - the null bitmap, lowest bit first;
/// - the fixed-size columns, which take their space even when NULL;
/// - the other columns, unless NULL: a varint length and the bytes.
public final class RowCodec implements RowFormat {

    private static final int FORMAT = 1;

    private final ValueFormat[] forms;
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
        offsets = new int[count];
        fixed = new int[count + 1];
        int varying = 0;
        for (int i = 0; i < count; i++) {
            forms[i] = ValueFormat.of(types.get(i));
            int width = forms[i].width();
            offsets[i] = width == 0 ? varying++ : fixed[i];
            fixed[i + 1] = fixed[i] + width;
        }
    }

    @Override
    public byte[] encode(@Nullable Object[] row) {
        int count = forms.length;
        int bits = (count + 7) / 8;
        int begin = 1 + varintBytes(count) + bits;
        int size = begin + fixed[count];
        byte[][] parts = new byte[count][];
        for (int i = 0; i < count; i++) {
            var value = row[i];
            if (value != null && forms[i].width() == 0) {
                parts[i] = forms[i].bytes(value);
                size += varintBytes(parts[i].length) + parts[i].length;
            }
        }
        var bytes = new byte[size];
        bytes[0] = FORMAT;
        int at = varint(bytes, 1, count);
        int end = begin + fixed[count];
        for (int i = 0; i < count; i++) {
            var value = row[i];
            if (value == null) {
                bytes[at + (i >> 3)] |= (byte) (1 << (i & 7));
            } else if (forms[i].width() > 0) {
                forms[i].write(bytes, begin + offsets[i], value);
            } else {
                end = varint(bytes, end, parts[i].length);
                System.arraycopy(parts[i], 0, bytes, end, parts[i].length);
                end += parts[i].length;
            }
        }
        return bytes;
    }

    @Override
    public @Nullable Object decode(byte[] key, byte[] bytes, int offset, int column) {
        int count = count(bytes, offset);
        if (column >= count) {
            return missing[column];
        }
        int bits = offset + 1 + varintBytes(count);
        if (isNull(bytes, bits, column)) {
            return null;
        }
        int begin = bits + (count + 7) / 8;
        int width = forms[column].width();
        if (width > 0) {
            int from = begin + offsets[column];
            return forms[column].read(bytes, from, from + width);
        }
        int at = begin + fixed[count];
        for (int i = 0; i < column; i++) {
            if (forms[i].width() == 0 && !isNull(bytes, bits, i)) {
                int length = readVarint(bytes, at);
                at += varintBytes(length) + length;
            }
        }
        int length = readVarint(bytes, at);
        int from = at + varintBytes(length);
        return forms[column].read(bytes, from, from + length);
    }

    @Override
    public void decodeAll(byte[] key, byte[] bytes, int offset, @Nullable Object[] row) {
        int count = count(bytes, offset);
        int bits = offset + 1 + varintBytes(count);
        int begin = bits + (count + 7) / 8;
        int at = begin + fixed[Math.min(count, forms.length)];
        for (int i = 0; i < forms.length; i++) {
            if (i >= count) {
                row[i] = missing[i];
            } else if (isNull(bytes, bits, i)) {
                row[i] = null;
            } else if (forms[i].width() > 0) {
                int from = begin + offsets[i];
                row[i] = forms[i].read(bytes, from, from + forms[i].width());
            } else {
                int length = readVarint(bytes, at);
                at += varintBytes(length);
                row[i] = forms[i].read(bytes, at, at + length);
                at += length;
            }
        }
    }

    @Override
    public int columns() {
        return forms.length;
    }

    private static int count(byte[] bytes, int offset) {
        if (bytes[offset] != FORMAT) {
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
