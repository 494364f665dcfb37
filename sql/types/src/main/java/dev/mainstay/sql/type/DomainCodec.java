package dev.mainstay.sql.type;

/// The codec of a domain, which delegates to the base type with the base's typmod. The domain's
/// constraints are expressions, so the session checks them.
public record DomainCodec(int oid, PgType baseType, int baseTypmod) implements Codec {

    public Codec base() {
        return baseType.codec();
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        var value = base().parse(text, baseTypmod, formats);
        formats.names().checkDomain(oid, value);
        return value;
    }

    @Override
    public String format(Object value, Formats formats) {
        return base().format(value, formats);
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return base().decode(binary, baseTypmod);
    }

    @Override
    public Object decode(byte[] binary, int typmod, Formats formats) {
        return base().decode(binary, baseTypmod, formats);
    }

    @Override
    public byte[] encode(Object value) {
        return base().encode(value);
    }

    @Override
    public byte[] encode(Object value, Formats formats) {
        return base().encode(value, formats);
    }

    @Override
    public byte[] store(Object value) {
        return base().store(value);
    }

    @Override
    public byte[] storeSearchable(Object value) {
        return base().storeSearchable(value);
    }

    @Override
    public Object load(byte[] row, int from, int to) {
        return base().load(row, from, to);
    }

    @Override
    public Object load(byte[] stored) {
        return base().load(stored);
    }

    @Override
    public int compare(Object a, Object b) {
        return base().compare(a, b);
    }

    @Override
    public int hash(Object value) {
        return base().hash(value);
    }

    @Override
    public int compare(Object a, Object b, Collator collator) {
        return base().compare(a, b, collator);
    }

    @Override
    public int hash(Object value, Collator collator) {
        return base().hash(value, collator);
    }
}
