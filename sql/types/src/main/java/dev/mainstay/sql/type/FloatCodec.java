package dev.mainstay.sql.type;

import java.nio.ByteBuffer;

/// float8. NaN is the greatest number and equals itself; -0 equals 0.
final class FloatCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return FloatText.readDouble(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        return FloatText.write((double) value, formats.extraFloatDigits());
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return BinaryInput.fixed(binary, 8).getDouble();
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        return ByteBuffer.wrap(row).getDouble(from);
    }

    @Override
    public byte[] encode(Object value) {
        return ByteBuffer.allocate(8).putDouble((double) value).array();
    }

    @Override
    public int compare(Object a, Object b) {
        return compare((double) a, (double) b);
    }

    static int compare(double a, double b) {
        if (a < b) {
            return -1;
        }
        return a > b ? 1 : a == b ? 0 : Boolean.compare(Double.isNaN(a), Double.isNaN(b));
    }

    @Override
    public int hash(Object value) {
        // Adding 0 turns -0 into 0.
        return Double.hashCode((double) value + 0.0);
    }

    /// float4.
    static final class Real implements Codec {

        @Override
        public Object parse(String text, int typmod, Formats formats) {
            return FloatText.readReal(text);
        }

        @Override
        public String format(Object value, Formats formats) {
            return FloatText.write((float) value, formats.extraFloatDigits());
        }

        @Override
        public Object decode(byte[] binary, int typmod) {
            return BinaryInput.fixed(binary, 4).getFloat();
        }

        @Override
        public Object load(byte[] row, int from, int to) {
            return ByteBuffer.wrap(row).getFloat(from);
        }

        @Override
        public byte[] encode(Object value) {
            return ByteBuffer.allocate(4).putFloat((float) value).array();
        }

        @Override
        public int compare(Object a, Object b) {
            return FloatCodec.compare((float) a, (float) b);
        }

        @Override
        public int hash(Object value) {
            return Float.hashCode((float) value + 0.0f);
        }
    }
}
