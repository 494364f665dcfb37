package dev.mainstay.sql.type;

import dev.mainstay.sql.error.SqlException;

/// The codec of a type that is in the catalog but not implemented. Every operation throws 0A000.
record UnsupportedCodec(String type) implements Codec {

    private SqlException unsupported() {
        return SqlException.unsupported("type " + type);
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        throw unsupported();
    }

    @Override
    public String format(Object value, Formats formats) {
        throw unsupported();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        throw unsupported();
    }

    @Override
    public byte[] encode(Object value) {
        throw unsupported();
    }

    @Override
    public int compare(Object a, Object b) {
        throw unsupported();
    }

    @Override
    public int hash(Object value) {
        throw unsupported();
    }
}
