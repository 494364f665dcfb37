package dev.mainstay.sql.type.json;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.BinaryJson;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Json;
import dev.mainstay.sql.type.TextualCodec;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The codec of `jsonb`. On the wire, and in the rows that older releases wrote, a value is a
/// version number followed by the text. Newer rows hold a [BinaryJson].
public final class JsonbCodec implements TextualCodec {

    private static final int VERSION = 1;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return JsonReader.read(text);
    }

    @Override
    public String format(Object value, Formats formats) {
        return JsonWriter.write((Json) value);
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return JsonReader.read(withoutVersion(binary, "unsupported jsonb version number "));
    }

    /// Reads the binary form of jsonb or jsonpath, which is a version and then the text.
    public static String withoutVersion(byte[] binary, String unsupported) {
        if (binary.length == 0) {
            throw StatementErrors.messageTooShort();
        }
        if (binary[0] != VERSION) {
            throw SqlErrors.internal(unsupported + binary[0]);
        }
        return BinaryInput.text(binary, 1, binary.length - 1);
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        if (row[from] == BinaryJson.VERSION) {
            return BinaryJson.load(row, from);
        }
        if (to - from >= NodeHeap.LARGE) {
            return JsonReader.readUnlimited(BinaryInput.text(row, from + 1, to - from - 1));
        }
        return row[from + 1] == '{'
                ? new Json.Members(new StoredJsonObject(Arrays.copyOfRange(row, from + 1, to)))
                : StoredJsonReader.read(row, from + 1, to);
    }

    @Override
    public Object load(byte[] stored) {
        return stored[0] == BinaryJson.VERSION
                ? BinaryJson.load(stored)
                : load(stored, 0, stored.length);
    }

    @Override
    public byte[] storeSearchable(Object value) {
        return BinaryJson.store((Json) value);
    }

    @Override
    public byte[] encode(Object value) {
        return withVersion(JsonWriter.write((Json) value));
    }

    public static byte[] withVersion(String value) {
        var text = value.getBytes(StandardCharsets.UTF_8);
        var binary = new byte[text.length + 1];
        binary[0] = VERSION;
        System.arraycopy(text, 0, binary, 1, text.length);
        return binary;
    }

    @Override
    public int compare(Object a, Object b) {
        return ((Json) a).compareTo((Json) b);
    }

    @Override
    public int compare(Object a, Object b, Collator collator) {
        return ((Json) a).compareTo((Json) b, collator);
    }
}
