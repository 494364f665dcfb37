package dev.mainstay.sql.type;

/// The codec of a domain, which delegates to the base type with the base's typmod. The domain's
/// constraints are expressions, so the session checks them.
public record DomainCodec(int oid, PgType baseType, int baseTypmod) implements ForwardingCodec {

    @Override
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
    public Object decode(byte[] binary, int typmod) {
        return base().decode(binary, baseTypmod);
    }

    @Override
    public Object decode(byte[] binary, int typmod, Formats formats) {
        return base().decode(binary, baseTypmod, formats);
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
