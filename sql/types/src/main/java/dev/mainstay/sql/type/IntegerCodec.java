package dev.mainstay.sql.type;

/// int2, int4 and int8.
final class IntegerCodec implements Codec {

    static final IntegerCodec INT2 = new IntegerCodec("smallint", 2);
    static final IntegerCodec INT4 = new IntegerCodec("integer", 4);
    static final IntegerCodec INT8 = new IntegerCodec("bigint", 8);

    private final String name;
    private final int size;
    private final long min;

    private IntegerCodec(String name, int size) {
        this.name = name;
        this.size = size;
        this.min = Long.MIN_VALUE >> (64 - 8 * size);
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return box(number(text, text));
    }

    private Object box(long value) {
        return switch (size) {
            case 2 -> (short) value;
            case 4 -> (int) value;
            default -> value;
        };
    }

    /// @param written the text that errors show
    private long number(String text, String written) {
        int end = text.length();
        int i = Ascii.skipSpace(text, 0);
        boolean isNegative = i < end && text.charAt(i) == '-';
        if (isNegative || (i < end && text.charAt(i) == '+')) {
            i++;
        }
        int first = i;
        // Accumulates negatively, because the negative range is larger by one.
        long value = 0;
        for (; i < end && Ascii.isDigit(text.charAt(i)); i++) {
            int digit = text.charAt(i) - '0';
            if (value < (min + digit) / 10) {
                throw InputErrors.outOfRange(name, written);
            }
            value = value * 10 - digit;
        }
        if (i == first || Ascii.skipSpace(text, i) != end) {
            var decimal = NumberSpelling.toDecimal(text);
            if (decimal == null) {
                throw InputErrors.invalidSyntax(name, written);
            }
            return number(decimal, written);
        }
        if (!isNegative && value == min) {
            throw InputErrors.outOfRange(name, written);
        }
        return isNegative ? value : -value;
    }

    @Override
    public String format(Object value, Formats formats) {
        return value.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        var in = BinaryInput.fixed(binary, size);
        return switch (size) {
            case 2 -> in.getShort();
            case 4 -> in.getInt();
            default -> in.getLong();
        };
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        long value = row[from];
        for (int at = from + 1; at < to; at++) {
            value = value << 8 | (row[at] & 0xFF);
        }
        return box(value);
    }

    @Override
    public byte[] encode(Object value) {
        long number = ((Number) value).longValue();
        var binary = new byte[size];
        for (int i = size - 1; i >= 0; i--) {
            binary[i] = (byte) number;
            number >>= 8;
        }
        return binary;
    }

    @Override
    public int compare(Object a, Object b) {
        return Long.compare(((Number) a).longValue(), ((Number) b).longValue());
    }

    @Override
    public int hash(Object value) {
        return Long.hashCode(((Number) value).longValue());
    }
}
