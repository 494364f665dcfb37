package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads values in the binary wire format, with PostgreSQL's checks.
public final class BinaryInput {

    /// How to read the parts of an array or a row.
    public interface Reader {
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

    /// PostgreSQL's ranges and multiranges check for the end of their input themselves.
    static SqlException bytesBehindRange() {
        return new SqlException(SqlState.PROTOCOL_VIOLATION, "invalid message format");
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
        return Encoding.UTF8.decode(utf8, start, length);
    }
}
