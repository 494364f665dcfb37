package dev.mainstay.sql.row;

import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.CollatedCodec;
import dev.mainstay.sql.type.EnumCodec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads the value that a [KeyEncoder] wrote. Only types whose keys keep the whole value have a
/// decoder: the key of a `numeric` lacks the scale, that of a `char(n)` the trailing blanks, and
/// that of a `float` the sign of zero.
public interface KeyDecoder {

    Object read(Source source);

    /// Returns the decoder for a type that is no domain, or null if there is none.
    ///
    /// @param version the version of the index's key format
    static @Nullable KeyDecoder of(PgType type, int version) {
        if (type.codec() instanceof CollatedCodec(_, var collator)) {
            boolean isText = type.oid() == Oids.TEXT || type.oid() == Oids.VARCHAR;
            return isText && collator.isDeterministic() ? Source::collatedText : null;
        }
        if (type.kind() == TypeKind.ENUM && type.codec() instanceof EnumCodec labels) {
            return source -> {
                int bits = (int) source.number(Integer.BYTES);
                float order = Float.intBitsToFloat(bits < 0 ? bits ^ Integer.MIN_VALUE : ~bits);
                return labels.sortedAt(order, version == 0 ? "" : source.text());
            };
        }
        return switch (type.oid()) {
            case Oids.BOOL -> source -> source.number(1) == 1;
            case Oids.INT2 -> source -> (short) (source.number(Short.BYTES) ^ 0x8000);
            case Oids.INT4, Oids.DATE ->
                    source -> (int) source.number(Integer.BYTES) ^ Integer.MIN_VALUE;
            case Oids.INT8, Oids.TIME, Oids.TIMESTAMP, Oids.TIMESTAMPTZ, Oids.MONEY ->
                    source -> source.number(Long.BYTES) ^ Long.MIN_VALUE;
            case Oids.UUID ->
                    source -> new UUID(source.number(Long.BYTES), source.number(Long.BYTES));
            case Oids.TEXT, Oids.VARCHAR -> Source::text;
            case Oids.BYTEA -> source -> Bytes.wrap(source.escaped());
            default -> null;
        };
    }

    /// A position in a key. Belongs to one thread, and is reused for each key.
    final class Source {

        private byte[] key = {};
        private int position;

        /// The bits that are inverted in the current column: all of them if the column descends.
        private int inverted;

        public void begin(byte[] bytes, int offset) {
            key = bytes;
            position = offset;
        }

        public int position() {
            return position;
        }

        /// Reads the next column, which begins with the byte 1 unless it is NULL.
        public @Nullable Object column(KeyDecoder decoder, boolean isDescending) {
            inverted = isDescending ? 0xFF : 0;
            return key[position++] == 1 ? decoder.read(this) : null;
        }

        private int byteAt(int offset) {
            return (key[offset] ^ inverted) & 0xFF;
        }

        private long number(int bytes) {
            long number = 0;
            for (int i = 0; i < bytes; i++) {
                number = number << 8 | byteAt(position++);
            }
            return number;
        }

        private String text() {
            return new String(escaped(), StandardCharsets.UTF_8);
        }

        /// Reverses [CollatedKeys#write].
        private String collatedText() {
            while (byteAt(position) != 0) {
                position++;
            }
            position++;
            return text();
        }

        /// Reverses [KeyBuilder#escaped].
        private byte[] escaped() {
            int length = 0;
            for (int at = position; byteAt(at) != 0 || byteAt(at + 1) != 1; length++) {
                at += byteAt(at) == 0 ? 2 : 1;
            }
            var bytes = new byte[length];
            for (int i = 0; i < length; i++) {
                bytes[i] = (byte) byteAt(position);
                position += bytes[i] == 0 ? 2 : 1;
            }
            position += 2;
            return bytes;
        }
    }
}
