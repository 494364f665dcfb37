package dev.mainstay.sql.type;

import java.nio.ByteBuffer;
import java.util.UUID;

/// uuid. Sorts by its bytes, which Java's UUIDs do not.
final class UuidCodec implements Codec {

    private static final int DIGITS = 32;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        boolean isBraced = text.startsWith("{");
        int end = text.length() - (isBraced && text.endsWith("}") ? 1 : 0);
        long high = 0;
        long low = 0;
        int digits = 0;
        for (int i = isBraced ? 1 : 0; i < end; i++) {
            char c = text.charAt(i);
            // A dash may stand after each group of four digits.
            if (c == '-'
                    && digits % 4 == 0
                    && digits > 0
                    && digits < DIGITS
                    && text.charAt(i - 1) != '-') {
                continue;
            }
            int digit = c < 0x80 ? Character.digit(c, 16) : -1;
            if (digit < 0 || digits == DIGITS) {
                throw InputErrors.invalidSyntax("uuid", text);
            }
            high = high << 4 | low >>> 60;
            low = low << 4 | digit;
            digits++;
        }
        if (digits != DIGITS || (isBraced && !text.endsWith("}"))) {
            throw InputErrors.invalidSyntax("uuid", text);
        }
        return new UUID(high, low);
    }

    @Override
    public String format(Object value, Formats formats) {
        return value.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        var in = BinaryInput.fixed(binary, 16);
        return new UUID(in.getLong(), in.getLong());
    }

    @Override
    public byte[] encode(Object value) {
        var uuid = (UUID) value;
        return ByteBuffer.allocate(16)
                .putLong(uuid.getMostSignificantBits())
                .putLong(uuid.getLeastSignificantBits())
                .array();
    }

    @Override
    public int compare(Object a, Object b) {
        var x = (UUID) a;
        var y = (UUID) b;
        int order = Long.compareUnsigned(x.getMostSignificantBits(), y.getMostSignificantBits());
        return order != 0
                ? order
                : Long.compareUnsigned(x.getLeastSignificantBits(), y.getLeastSignificantBits());
    }
}
