package dev.mainstay.sql.type;

import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// int2vector and oidvector: arrays that count from 0 and look like `1 2 3`.
final class VectorCodec implements Codec {

    private final int elementOid;

    VectorCodec(int elementOid) {
        this.elementOid = elementOid;
    }

    /// Looks the element type up lazily, because this codec is created while the types are loading.
    private ArrayCodec array() {
        return new ArrayCodec(Types.get(elementOid));
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var element = Types.get(elementOid);
        var trimmed = Ascii.trim(text);
        var parts = trimmed.isEmpty() ? new String[0] : ValueLimit.split(trimmed, "[ \t-\r]+");
        @Nullable Object[] elements = new @Nullable Object[parts.length];
        for (int i = 0; i < parts.length; i++) {
            elements[i] = element.codec().parse(parts[i], -1, formats);
        }
        return new PgArray(element, new int[] {parts.length}, new int[] {0}, elements);
    }

    @Override
    public String format(Object value, Formats formats) {
        var text = new StringBuilder();
        for (var element : ((PgArray) value).elements()) {
            if (!text.isEmpty()) {
                text.append(' ');
            }
            text.append(element);
        }
        return text.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return array().decode(binary, typmod);
    }

    @Override
    public byte[] encode(Object value) {
        return array().encode(value);
    }

    /// An int2vector sorts as arrays do. An oidvector sorts by its length first, and its lower
    /// bound does not count: `ARRAY[…]::oidvector` begins at 1.
    @Override
    public int compare(Object a, Object b) {
        if (elementOid != Oids.OID) {
            return array().compare(a, b);
        }
        var left = ((PgArray) a).elements();
        var right = ((PgArray) b).elements();
        return left.length != right.length
                ? Integer.compare(left.length, right.length)
                : Arrays.compare(
                        left, right, Comparator.nullsLast(Types.get(Oids.OID).codec()::compare));
    }

    @Override
    public int hash(Object value) {
        return array().hash(value);
    }
}
