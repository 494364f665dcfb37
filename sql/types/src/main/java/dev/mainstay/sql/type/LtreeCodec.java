package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/// The types of the extension `ltree`. Their text is their `toString`, and their binary form is the
/// byte 1 and that text.
///
/// @param loader parses a stored text, which is known to be valid
record LtreeCodec(String name, Function<String, Object> parser, Function<String, Object> loader)
        implements TextualCodec {

    static void register(Codecs codecs) {
        codecs.add("ltree_in", new LtreeCodec("ltree", Ltree::parse, Ltree::new))
                .add("lquery_in", new LtreeCodec("lquery", Lquery::parse, Lquery::parse))
                .add("ltxtq_in", new LtreeCodec("ltxtquery", Ltxtquery::parse, Ltxtquery::parse));
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return parser.apply(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        return value.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        if (binary.length == 0) {
            throw SqlErrors.protocolViolation("insufficient data left in message");
        }
        if (binary[0] != 1) {
            throw SqlErrors.internal(
                    "unsupported %s version number %d".formatted(name, binary[0] & 0xFF));
        }
        return parser.apply(BinaryInput.text(binary, 1, binary.length - 1));
    }

    @Override
    public Object load(byte[] stored) {
        return load(stored, 0, stored.length);
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        return loader.apply(new String(row, from + 1, to - from - 1, StandardCharsets.UTF_8));
    }

    @Override
    public byte[] encode(Object value) {
        return ("\1" + value).getBytes(StandardCharsets.UTF_8);
    }

    /// SQL can order only paths. The engine compares patterns to tell constants apart.
    @Override
    public int compare(Object a, Object b) {
        return a instanceof Ltree path
                ? path.compareTo((Ltree) b)
                : a.toString().compareTo(b.toString());
    }

    @Override
    public int hash(Object value) {
        return value.toString().hashCode();
    }
}
