package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TextSlices;
import dev.mainstay.statemachine.mvcc.ByteSink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Builds one message of an output plugin. Large values are not copied into it.
final class MessageBuilder {

    private final Function<String, byte[]> encoder;
    private final ByteSink sink = new ByteSink(128);
    private final List<ByteSlices> parts = new ArrayList<>(1);

    MessageBuilder(Function<String, byte[]> encoder) {
        this.encoder = encoder;
    }

    MessageBuilder int8(int value) {
        sink.int8(value);
        return this;
    }

    MessageBuilder int16(int value) {
        return int8(value >>> 8).int8(value & 0xFF);
    }

    MessageBuilder int32(int value) {
        sink.int32(value);
        return this;
    }

    MessageBuilder int64(long value) {
        sink.int64(value);
        return this;
    }

    /// Appends text without a length or terminator.
    MessageBuilder text(String text) {
        return bytes(encoder.apply(text));
    }

    /// Appends text and a zero byte.
    MessageBuilder string(String text) {
        return text(text).int8(0);
    }

    /// Appends a value's length and its text form.
    MessageBuilder textValue(PgType type, Object value, Formats formats) {
        var slices = TextSlices.of(type, value, formats);
        if (slices == null) {
            return counted(encoder.apply(type.codec().format(value, formats)));
        }
        var large = ByteSlices.of(() -> slices.get().map(encoder));
        return int32((int) large.length()).large(large);
    }

    /// Appends a value's length and its binary form.
    MessageBuilder binaryValue(PgType type, Object value, Formats formats) {
        return counted(type.codec().encode(value, formats));
    }

    MessageBuilder counted(byte[] bytes) {
        return int32(bytes.length).bytes(bytes);
    }

    MessageBuilder bytes(byte[] bytes) {
        if (bytes.length > TextSlices.SIZE) {
            return large(ByteSlices.of(bytes));
        }
        sink.raw(bytes);
        return this;
    }

    private MessageBuilder large(ByteSlices bytes) {
        finish().add(bytes);
        return this;
    }

    /// Returns the message's bytes so far.
    List<ByteSlices> finish() {
        parts.add(ByteSlices.of(sink.toByteArray()));
        sink.clear();
        return parts;
    }
}
