package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TextualCodec;
import dev.mainstay.sql.type.json.JsonbCodec;

/// The codec of `jsonpath`. SQL cannot compare paths; this codec orders them as text.
public final class JsonPathCodec implements TextualCodec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return PathParser.parse(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        return ((JsonPath) value).text();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return PathParser.parse(
                JsonbCodec.withoutVersion(binary, "unsupported jsonpath version number: "));
    }

    @Override
    public Object load(byte[] stored) {
        return new JsonPath(BinaryInput.text(stored, 1, stored.length - 1));
    }

    @Override
    public byte[] encode(Object value) {
        return JsonbCodec.withVersion(format(value, Formats.DEFAULT));
    }

    @Override
    public int compare(Object a, Object b) {
        return Texts.compare(format(a, Formats.DEFAULT), format(b, Formats.DEFAULT));
    }
}
