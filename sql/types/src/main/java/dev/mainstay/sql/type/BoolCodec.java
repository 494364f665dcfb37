package dev.mainstay.sql.type;

import java.util.Locale;

/// The codec of bool.
final class BoolCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var word = Ascii.trim(text);
        Boolean value = word.length() > 5 ? null : read(word.toLowerCase(Locale.ROOT));
        if (value == null) {
            throw InputErrors.invalidSyntax("boolean", text);
        }
        return value;
    }

    /// Accepts any unambiguous prefix of a Boolean word.
    private static @org.jspecify.annotations.Nullable Boolean read(String word) {
        return switch (word) {
            case "t", "tr", "tru", "true", "y", "ye", "yes", "on", "1" -> true;
            case "f", "fa", "fal", "fals", "false", "n", "no", "of", "off", "0" -> false;
            default -> null;
        };
    }

    @Override
    public String format(Object value, Formats formats) {
        return (boolean) value ? "t" : "f";
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return BinaryInput.fixed(binary, 1).get() != 0;
    }

    @Override
    public byte[] encode(Object value) {
        return new byte[] {(byte) ((boolean) value ? 1 : 0)};
    }

    @Override
    public int compare(Object a, Object b) {
        return Boolean.compare((boolean) a, (boolean) b);
    }
}
