package dev.mainstay.sql.type.json.path;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Texts;
import dev.mainstay.sql.type.TextualCodec;
import java.nio.charset.StandardCharsets;

/// The codec of `jsonpath`. SQL cannot compare paths; this codec orders them as text.
public final class JsonPathCodec implements TextualCodec {

    private static final int VERSION = 1;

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
        if (binary.length == 0) {
            throw StatementErrors.messageTooShort();
        }
        if (binary[0] != VERSION) {
            throw SqlErrors.internal("unsupported jsonpath version number: " + binary[0]);
        }
        return PathParser.parse(BinaryInput.text(binary, 1, binary.length - 1));
    }

    @Override
    public Object load(byte[] stored) {
        return new JsonPath(BinaryInput.text(stored, 1, stored.length - 1));
    }

    @Override
    public byte[] encode(Object value) {
        var text = format(value, Formats.DEFAULT).getBytes(StandardCharsets.UTF_8);
        var binary = new byte[text.length + 1];
        binary[0] = VERSION;
        System.arraycopy(text, 0, binary, 1, text.length);
        return binary;
    }

    @Override
    public int compare(Object a, Object b) {
        return Texts.compare(format(a, Formats.DEFAULT), format(b, Formats.DEFAULT));
    }
}
