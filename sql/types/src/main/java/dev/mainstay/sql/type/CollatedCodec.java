package dev.mainstay.sql.type;

/// The codec of a type under a collator other than "C": see [Collator#applyTo].
///
/// @param plain the type with its own codec
public record CollatedCodec(PgType plain, Collator collator) implements ForwardingCodec {

    @Override
    public Codec base() {
        return plain.codec();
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
