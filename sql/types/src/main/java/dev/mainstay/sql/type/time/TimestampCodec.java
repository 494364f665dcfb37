package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.time.DateTimeWriter.ZoneText;
import java.nio.ByteBuffer;

/// The codec of `timestamp` and `timestamptz`.
final class TimestampCodec implements Codec {

    private final boolean hasZone;

    TimestampCodec(boolean hasZone) {
        this.hasZone = hasZone;
    }

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        DateTimeReader reader;
        try {
            reader = DateTimeReader.dateTime(text, formats);
        } catch (DateTimeParseError e) {
            throw e.about(text, hasZone ? "timestamp with time zone" : "timestamp");
        }
        return switch (reader.special()) {
            case INFINITY -> Timestamps.INFINITY;
            case MINUS_INFINITY -> Timestamps.MINUS_INFINITY;
            case EPOCH -> Timestamps.UNIX_EPOCH;
            default -> {
                var found =
                        Timestamps.timestamp(reader.parts(), hasZone ? reader.secondsWest() : 0);
                if (found == null) {
                    throw SqlErrors.datetimeOverflow("timestamp out of range: \"" + text + "\"");
                }
                yield SecondsPrecision.timestamp(found, typmod);
            }
        };
    }

    @Override
    public String format(Object value, Formats formats) {
        long timestamp = (Long) value;
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp == Timestamps.INFINITY ? "infinity" : "-infinity";
        }
        var out = new StringBuilder(32);
        ZoneText zone = null;
        if (hasZone) {
            var span = Timestamps.span(formats.timeZone(), timestamp);
            zone = new ZoneText(span.offset(), span.abbreviation());
            timestamp += span.offset() * Timestamps.SECOND;
        }
        DateTimeWriter.dateTime(
                out, DateTimeParts.of(timestamp), zone, formats.dateStyle(), formats.dateOrder());
        return out.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        long timestamp = BinaryInput.fixed(binary, Long.BYTES).getLong();
        if (Timestamps.isFinite(timestamp) && !Timestamps.isValid(timestamp)) {
            throw Timestamps.outOfRange();
        }
        return SecondsPrecision.timestamp(timestamp, typmod);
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
