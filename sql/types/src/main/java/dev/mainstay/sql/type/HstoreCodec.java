package dev.mainstay.sql.type;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.memory.CheckedText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The extension type `hstore`. Its binary form is the number of pairs, then each key and value
/// behind its length.
final class HstoreCodec implements TextualCodec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return HstoreLiteral.parse(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        var pairs = (Hstore) value;
        var out = new StringBuilder();
        for (int i = 0; i < pairs.size(); i++) {
            quote(out.append(i == 0 ? "" : ", "), pairs.keys()[i]);
            quote(out.append("=>"), pairs.values()[i]);
        }
        return out.toString();
    }

    private static void quote(StringBuilder out, @Nullable String text) {
        Interrupts.check();
        if (text == null) {
            out.append("NULL");
            return;
        }
        ValueLimit.check((long) out.length() + text.length());
        out.append('"').append(text.replace("\\", "\\\\").replace("\"", "\\\"")).append('"');
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        var in = ByteBuffer.wrap(binary);
        int count = number(in);
        if (count < 0) {
            throw BinaryInput.malformed();
        }
        var pairs = new Hstore.Builder();
        for (int i = 0; i < count; i++) {
            var key = text(in);
            if (key == null) {
                throw SqlErrors.nullNotAllowed("null value not allowed for hstore key");
            }
            pairs.add(key, text(in));
        }
        if (in.hasRemaining()) {
            throw BinaryInput.malformed();
        }
        return pairs.build();
    }

    /// Stored pairs are valid and sorted.
    @Override
    public Object load(byte[] stored) {
        var in = ByteBuffer.wrap(stored);
        var keys = new String[in.getInt()];
        @Nullable String[] values = new @Nullable String[keys.length];
        for (int i = 0; i < keys.length; i++) {
            Interrupts.check();
            keys[i] = storedText(in, in.getInt());
            int length = in.getInt();
            values[i] = length < 0 ? null : storedText(in, length);
        }
        return new Hstore(keys, values);
    }

    private static String storedText(ByteBuffer in, int length) {
        int from = in.arrayOffset() + in.position();
        in.position(in.position() + length);
        return CheckedText.decode(in.array(), from, length, StandardCharsets.UTF_8);
    }

    private static int number(ByteBuffer in) {
        if (in.remaining() < Integer.BYTES) {
            throw StatementErrors.messageTooShort();
        }
        return in.getInt();
    }

    private static @Nullable String text(ByteBuffer in) {
        int length = number(in);
        if (length < 0) {
            return null;
        }
        if (length > in.remaining()) {
            throw StatementErrors.messageTooShort();
        }
        var bytes = new byte[length];
        in.get(bytes);
        return BinaryInput.text(bytes);
    }

    @Override
    public byte[] encode(Object value) {
        var pairs = (Hstore) value;
        var out = new CheckedByteStream(4 + 24 * pairs.size());
        out.putInt(pairs.size());
        for (int i = 0; i < pairs.size(); i++) {
            Interrupts.check();
            write(out, pairs.keys()[i]);
            write(out, pairs.values()[i]);
        }
        return out.toByteArray();
    }

    private static void write(CheckedByteStream out, @Nullable String text) {
        out.putCounted(text == null ? null : CheckedText.encode(text, StandardCharsets.UTF_8));
    }

    @Override
    public int compare(Object a, Object b) {
        return a.equals(b)
                ? 0
                : Arrays.compareUnsigned(((Hstore) a).sortKey(), ((Hstore) b).sortKey());
    }

    @Override
    public byte[] convertTexts(byte[] binary, UnaryOperator<byte[]> conversion) {
        return BinaryTranscoder.convert(
                binary,
                conversion,
                pair -> {
                    pair.convertCounted();
                    pair.convertCounted();
                });
    }
}
