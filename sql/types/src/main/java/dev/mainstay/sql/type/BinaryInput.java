package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.CheckedText;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Reads values in the binary wire format, with PostgreSQL's checks.
public final class BinaryInput {

    /// How to read the parts of an array or a row.
    interface Reader {
        Reader WIRE = Codec::decode;
        Reader STORED = (codec, bytes, _) -> codec.load(bytes);

        Object read(Codec codec, byte[] bytes, int typmod);

        static Reader with(Formats formats) {
            return (codec, bytes, typmod) -> codec.decode(bytes, typmod, formats);
        }
    }

    private BinaryInput() {}

    /// Wraps `binary`, and throws unless it has exactly `size` bytes.
    public static ByteBuffer fixed(byte[] binary, int size) {
        if (binary.length != size) {
            throw binary.length < size ? StatementErrors.messageTooShort() : malformed();
        }
        return ByteBuffer.wrap(binary);
    }

    /// Whether the oid in an array or a row proves that the value has another type. As in
    /// PostgreSQL, the oid of a user's type proves nothing, because the value may come from another
    /// server.
    static boolean isOtherType(int oid, PgType expected) {
        return oid != expected.oid()
                && Integer.compareUnsigned(oid, Oids.FIRST_USER_OID) < 0
                && expected.oid() < Oids.FIRST_USER_OID;
    }

    public static SqlException malformed() {
        return new SqlException(
                SqlState.INVALID_BINARY_REPRESENTATION, "incorrect binary data format");
    }

    /// Reads the next length-prefixed value of an array or a row.
    static @Nullable Object value(ByteBuffer in, PgType type, int typmod, Reader reader) {
        Interrupts.check();
        int length = in.getInt();
        if (length == -1) {
            return null;
        }
        if (length < 0 || length > in.remaining()) {
            throw StatementErrors.messageTooShort();
        }
        if (reader.equals(Reader.STORED)) {
            int from = in.arrayOffset() + in.position();
            in.position(in.position() + length);
            return type.codec().load(in.array(), from, from + length);
        }
        var bytes = new byte[length];
        in.get(bytes);
        return reader.read(type.codec(), bytes, typmod);
    }

    public static String text(byte[] utf8) {
        return text(utf8, 0, utf8.length);
    }

    public static String text(byte[] utf8, int start, int length) {
        var text = CheckedText.decode(utf8, start, length, StandardCharsets.UTF_8);
        if (text.indexOf('\uFFFD') >= 0 || text.indexOf('\0') >= 0) {
            check(utf8, start, length);
        }
        return text;
    }

    /// U+FFFD may stand for a bad byte, or for itself.
    private static void check(byte[] utf8, int start, int length) {
        try {
            var text =
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(utf8, start, length))
                            .toString();
            if (text.indexOf('\0') >= 0) {
                throw invalidEncoding("0x00");
            }
        } catch (CharacterCodingException e) {
            throw invalidEncoding(badBytes(utf8, start, length));
        }
    }

    private static SqlException invalidEncoding(String bytes) {
        return new SqlException(
                SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"UTF8\": " + bytes);
    }

    /// Formats the first invalid sequence, with as many bytes as its lead byte announces.
    private static String badBytes(byte[] utf8, int start, int length) {
        var decoder = StandardCharsets.UTF_8.newDecoder();
        var in = ByteBuffer.wrap(utf8, start, length);
        decoder.decode(in, CharBuffer.allocate(length), true);
        int at = in.position();
        int first = utf8[at] & 0xFF;
        int count = first >= 0xF0 && first < 0xF8 ? 4 : first >= 0xE0 ? 3 : first >= 0xC0 ? 2 : 1;
        if (first >= 0xF8) {
            count = 1;
        }
        var text = new StringBuilder();
        for (int i = at; i < Math.min(at + count, start + length); i++) {
            text.append(i == at ? "0x" : " 0x")
                    .append(Character.forDigit((utf8[i] >> 4) & 0xF, 16))
                    .append(Character.forDigit(utf8[i] & 0xF, 16));
        }
        return text.toString();
    }
}
