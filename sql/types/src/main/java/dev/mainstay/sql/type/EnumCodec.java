package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/// The codec of an enum type. The text and binary formats are the label. Because labels can be
/// renamed, the stored format is a zero byte, which no label contains, followed by the label's oid.
public final class EnumCodec implements TextualCodec {

    private static final int STORED_LENGTH = 5;

    private final String type;
    private final Map<String, EnumValue> byLabel = new HashMap<>();
    private final Map<String, EnumValue> byFormerLabel = new HashMap<>();
    private final Map<Integer, EnumValue> byId = new HashMap<>();

    public EnumCodec(String type, Collection<EnumValue> labels) {
        this.type = type;
        for (var label : labels) {
            byLabel.put(label.label(), label);
            byId.put(label.oid(), label);
            label.formerLabels().forEach(former -> byFormerLabel.put(former, label));
        }
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var value = byLabel.get(text);
        if (value == null) {
            throw SqlErrors.invalidText(
                    "invalid input value for enum " + type + ": \"" + text + "\"");
        }
        return value;
    }

    /// Returns the value that has this place in the sort order.
    public EnumValue sortedAt(float order, String fraction) {
        for (var label : byId.values()) {
            if (label.order() == order && label.fraction().equals(fraction)) {
                return label;
            }
        }
        throw new AssertionError("no label of " + type + " at " + order + " " + fraction);
    }

    @Override
    public String format(Object value, Formats formats) {
        return label(value);
    }

    /// Returns the current label of a value, which may have been read before a rename.
    private String label(Object value) {
        var known = (EnumValue) value;
        return byId.getOrDefault(known.oid(), known).label();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return parse(BinaryInput.text(binary), typmod, Formats.DEFAULT);
    }

    /// Reads an oid, or a label: up to release 0.3, a domain within an array or a row stored its
    /// enums by label. Such a label is older than every recorded rename, so a former label wins
    /// over a current one.
    @Override
    public Object load(byte[] stored) {
        var value =
                stored.length == STORED_LENGTH && stored[0] == 0
                        ? byId.get(ByteBuffer.wrap(stored).getInt(1))
                        : byFormerLabel.get(BinaryInput.text(stored));
        return value != null ? value : decode(stored, -1);
    }

    @Override
    public byte[] encode(Object value) {
        return label(value).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] store(Object value) {
        return ByteBuffer.allocate(STORED_LENGTH)
                .put((byte) 0)
                .putInt(((EnumValue) value).oid())
                .array();
    }

    @Override
    public int compare(Object a, Object b) {
        return ((EnumValue) a).compareTo((EnumValue) b);
    }

    @Override
    public int hash(Object value) {
        return ((EnumValue) value).oid();
    }
}
