package dev.mainstay.sql.type;

/// The codec of a type under a collator other than "C": see [Collator#applyTo].
///
/// @param plain the type with its own codec
public record CollatedCodec(PgType plain, Collator collator) implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        return plain.codec().parse(text, typmod, formats);
    }

    @Override
    public String format(Object value, Formats formats) {
        return plain.codec().format(value, formats);
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return plain.codec().decode(binary, typmod);
    }

    @Override
    public Object decode(byte[] binary, int typmod, Formats formats) {
        return plain.codec().decode(binary, typmod, formats);
    }

    @Override
    public byte[] encode(Object value) {
        return plain.codec().encode(value);
    }

    @Override
    public byte[] encode(Object value, Formats formats) {
        return plain.codec().encode(value, formats);
    }

    @Override
    public byte[] store(Object value) {
        return plain.codec().store(value);
    }

    @Override
    public byte[] storeSearchable(Object value) {
        return plain.codec().storeSearchable(value);
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        return plain.codec().load(row, from, to);
    }

    @Override
    public Object load(byte[] stored) {
        return plain.codec().load(stored);
    }

    @Override
    public int compare(Object a, Object b) {
        return plain.codec().compare(a, b, collator);
    }

    @Override
    public int hash(Object value) {
        return plain.codec().hash(value, collator);
    }
}
