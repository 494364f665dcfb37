package dev.mainstay.sql.type;

/// A codec whose values have the text and binary forms of another codec.
public interface ForwardingCodec extends Codec {

    Codec base();

    @Override
    default Object parse(String text, int typmod, Formats formats) {
        return base().parse(text, typmod, formats);
    }

    @Override
    default String format(Object value, Formats formats) {
        return base().format(value, formats);
    }

    @Override
    default Object decode(byte[] binary, int typmod) {
        return base().decode(binary, typmod);
    }

    @Override
    default Object decode(byte[] binary, int typmod, Formats formats) {
        return base().decode(binary, typmod, formats);
    }

    @Override
    default byte[] encode(Object value) {
        return base().encode(value);
    }

    @Override
    default byte[] encode(Object value, Formats formats) {
        return base().encode(value, formats);
    }

    @Override
    default byte[] store(Object value) {
        return base().store(value);
    }

    @Override
    default byte[] storeSearchable(Object value) {
        return base().storeSearchable(value);
    }

    @Override
    default Object load(byte[] row, int from, int to) {
        return base().load(row, from, to);
    }

    @Override
    default Object load(byte[] stored) {
        return base().load(stored);
    }
}
