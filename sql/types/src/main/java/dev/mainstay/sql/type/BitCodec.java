package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/// bit(n) and bit varying(n); the typmod is n itself.
public final class BitCodec implements Codec {

    static final BitCodec BIT = new BitCodec(false);
    static final BitCodec VARBIT = new BitCodec(true);

    private final boolean isVarying;

    private BitCodec(boolean isVarying) {
        this.isVarying = isVarying;
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        boolean isHex = text.startsWith("x") || text.startsWith("X");
        int start = isHex || text.startsWith("b") || text.startsWith("B") ? 1 : 0;
        int length = (text.length() - start) * (isHex ? 4 : 1);
        check(length, typmod);
        var bytes = new byte[BitString.byteCount(length)];
        for (int i = start; i < text.length(); i++) {
            int digit = digit(text, i, isHex);
            int at = i - start;
            if (isHex) {
                bytes[at >> 1] |= (byte) (digit << ((at & 1) == 0 ? 4 : 0));
            } else {
                bytes[at >> 3] |= (byte) (digit << (7 - (at & 7)));
            }
        }
        return new BitString(length, bytes);
    }

    private static int digit(String text, int at, boolean isHex) {
        char c = text.charAt(at);
        if (isHex ? HexFormat.isHexDigit(c) : c == '0' || c == '1') {
            return HexFormat.fromHexDigit(c);
        }
        throw SqlErrors.invalidText(
                "\"%s\" is not a valid %s digit"
                        .formatted(
                                Character.toString(text.codePointAt(at)),
                                isHex ? "hexadecimal" : "binary"));
    }

    private void check(int length, int typmod) {
        if (typmod <= 0 || (isVarying ? length <= typmod : length == typmod)) {
            return;
        }
        throw isVarying
                ? new SqlException(
                        SqlState.STRING_DATA_RIGHT_TRUNCATION,
                        "bit string too long for type bit varying(" + typmod + ")")
                : new SqlException(
                        SqlState.STRING_DATA_LENGTH_MISMATCH,
                        "bit string length %d does not match type bit(%d)"
                                .formatted(length, typmod));
    }

    /// Casts to a length. An explicit cast truncates or pads; any other cast fails unless the value
    /// fits.
    public static BitString fit(
            BitString value, int typmod, boolean isVarying, boolean isExplicit) {
        if (typmod <= 0 || (isVarying && value.length() <= typmod)) {
            return value;
        }
        if (!isExplicit) {
            (isVarying ? VARBIT : BIT).check(value.length(), typmod);
        }
        return value.resize(typmod);
    }

    @Override
    public String format(Object value, Formats formats) {
        return value.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        if (binary.length < 4) {
            throw StatementErrors.messageTooShort();
        }
        var in = ByteBuffer.wrap(binary);
        int length = in.getInt();
        if (length < 0) {
            throw new SqlException(
                    SqlState.INVALID_BINARY_REPRESENTATION,
                    "invalid length in external bit string");
        }
        check(length, typmod);
        var bytes = new byte[Math.min(BitString.byteCount(length), in.remaining())];
        in.get(bytes);
        if (in.hasRemaining() || bytes.length < BitString.byteCount(length)) {
            throw in.hasRemaining() ? BinaryInput.malformed() : StatementErrors.messageTooShort();
        }
        // Resizing clears the padding bits after the end.
        return new BitString(bytes.length * 8, bytes).resize(length);
    }

    @Override
    public byte[] encode(Object value) {
        var bits = (BitString) value;
        return ByteBuffer.allocate(4 + bits.bytes().length)
                .putInt(bits.length())
                .put(bits.bytes())
                .array();
    }

    @Override
    public int compare(Object a, Object b) {
        return ((BitString) a).compareTo((BitString) b);
    }
}
