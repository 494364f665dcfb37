package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;

/// The codec of anyarray, for catalog columns whose element type differs from row to row, such as
/// `pg_attribute.attmissingval`. A value knows its element type, but its text and bytes do not, so
/// the type has no input.
final class AnyArrayCodec implements Codec {

    private static Codec of(Object array) {
        return new ArrayCodec(((PgArray) array).elementType());
    }

    private static SqlException noInput() {
        return SqlErrors.notSupported("cannot accept a value of type anyarray");
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        throw noInput();
    }

    @Override
    public String format(Object value, Formats formats) {
        return of(value).format(value, formats);
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        throw noInput();
    }

    @Override
    public byte[] encode(Object value) {
        return of(value).encode(value);
    }

    @Override
    public byte[] encode(Object value, Formats formats) {
        return of(value).encode(value, formats);
    }

    @Override
    public int compare(Object a, Object b) {
        return compare(a, b, Collator.C);
    }

    @Override
    public int compare(Object a, Object b, Collator collator) {
        if (((PgArray) a).elementType().oid() != ((PgArray) b).elementType().oid()) {
            throw SqlErrors.typeMismatch("cannot compare arrays of different element types");
        }
        return of(a).compare(a, b, collator);
    }

    @Override
    public int hash(Object value) {
        return of(value).hash(value);
    }

    @Override
    public int hash(Object value, Collator collator) {
        return of(value).hash(value, collator);
    }
}
