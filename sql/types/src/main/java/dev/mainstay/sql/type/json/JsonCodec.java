package dev.mainstay.sql.type.json;

import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TextualCodec;
import java.nio.charset.StandardCharsets;

/// The codec of `json`, which keeps the text as it was written. SQL cannot compare json; this codec
/// orders it as text.
final class JsonCodec implements TextualCodec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        JsonNode.check(text);
        return text;
    }

    @Override
    public String format(Object value, Formats formats) {
        return (String) value;
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        var text = BinaryInput.text(binary);
        JsonNode.check(text);
        return text;
    }

    @Override
    public Object load(byte[] stored) {
        return BinaryInput.text(stored);
    }

    @Override
    public byte[] encode(Object value) {
        return ((String) value).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public int compare(Object a, Object b) {
        return Texts.compare((String) a, (String) b);
    }
}
