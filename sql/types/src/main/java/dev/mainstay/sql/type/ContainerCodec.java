package dev.mainstay.sql.type;

import dev.mainstay.sql.error.StatementErrors;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.function.BiFunction;

/// A codec whose binary form contains the binary forms of other values: that of an array, a row, a
/// range or a multirange. The parts are read and written in the same way as the whole.
public interface ContainerCodec extends Codec {

    /// Reads a whole value. The result must not keep the buffer's array.
    Object read(ByteBuffer in, int typmod, BinaryInput.Reader parts);

    byte[] write(Object value, BiFunction<Codec, Object, byte[]> parts);

    @Override
    default Object decode(byte[] binary, int typmod) {
        return decode(binary, typmod, BinaryInput.Reader.WIRE);
    }

    @Override
    default Object decode(byte[] binary, int typmod, Formats formats) {
        return decode(binary, typmod, BinaryInput.Reader.with(formats));
    }

    private Object decode(byte[] binary, int typmod, BinaryInput.Reader parts) {
        try {
            return read(ByteBuffer.wrap(binary), typmod, parts);
        } catch (BufferUnderflowException _) {
            throw StatementErrors.messageTooShort();
        }
    }

    @Override
    default Object load(byte[] row, int from, int to) {
        return read(ByteBuffer.wrap(row, from, to - from), -1, BinaryInput.Reader.STORED);
    }

    @Override
    default Object load(byte[] stored) {
        return load(stored, 0, stored.length);
    }

    @Override
    default byte[] encode(Object value) {
        return write(value, Codec::encode);
    }

    @Override
    default byte[] encode(Object value, Formats formats) {
        return write(value, (codec, part) -> codec.encode(part, formats));
    }

    @Override
    default byte[] store(Object value) {
        return write(value, Codec::store);
    }
}
