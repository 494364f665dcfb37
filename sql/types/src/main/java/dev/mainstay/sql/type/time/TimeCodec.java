package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import java.nio.ByteBuffer;

/// The codec of `time`, whose values go up to 24:00:00.
final class TimeCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        try {
            return SecondsPrecision.time(
                    DateTimeReader.time(text, formats, false).parts().timeOfDay(), typmod);
        } catch (DateTimeParseError e) {
            throw e.about(text, "time");
        }
    }

    @Override
    public String format(Object value, Formats formats) {
        var out = new StringBuilder(15);
        write(out, (Long) value);
        return out.toString();
    }

    static void write(StringBuilder out, long time) {
        var parts = new DateTimeParts();
        parts.time(time);
        DateTimeWriter.time(out, parts);
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        return SecondsPrecision.time(
                checked(BinaryInput.fixed(binary, Long.BYTES).getLong()), typmod);
    }

    static long checked(long time) {
        if (time < 0 || time > Timestamps.DAY) {
            throw SqlErrors.datetimeOverflow("time out of range");
        }
        return time;
    }

    @Override
    public byte[] encode(Object value) {
        return ByteBuffer.allocate(Long.BYTES).putLong((Long) value).array();
    }

    @Override
    public int compare(Object a, Object b) {
        return Long.compare((Long) a, (Long) b);
    }

    @Override
    public int hash(Object value) {
        return Long.hashCode((Long) value);
    }
}
