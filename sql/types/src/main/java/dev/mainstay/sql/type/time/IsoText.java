package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.Formats.DateOrder;
import dev.mainstay.sql.type.Formats.DateStyle;
import dev.mainstay.sql.type.TimeTz;
import dev.mainstay.sql.type.Zone;

/// Formats dates and timestamps for JSON: ISO 8601 with a T, regardless of `DateStyle`.
public final class IsoText {

    private IsoText() {}

    public static String date(int date) {
        return DateCodec.text(date, DateStyle.ISO, DateOrder.YMD);
    }

    public static String time(long time) {
        var out = new StringBuilder(15);
        TimeCodec.write(out, time);
        return out.toString();
    }

    public static String timeTz(TimeTz time) {
        var out = new StringBuilder(21);
        TimeCodec.write(out, time.micros());
        DateTimeWriter.offset(out, -time.secondsWest(), true);
        return out.toString();
    }

    public static String timestamp(long timestamp) {
        return write(timestamp, Integer.MIN_VALUE);
    }

    /// Formats a timestamp with the zone's offset, always including its minutes.
    public static String timestampTz(long timestamp, Zone zone) {
        if (!Timestamps.isFinite(timestamp)) {
            return write(timestamp, 0);
        }
        int offset = Timestamps.span(zone, timestamp).offset();
        return write(timestamp + offset * Timestamps.SECOND, offset);
    }

    private static String write(long timestamp, int offset) {
        if (!Timestamps.isFinite(timestamp)) {
            return timestamp == Timestamps.INFINITY ? "infinity" : "-infinity";
        }
        var parts = DateTimeParts.of(timestamp);
        boolean isBc = parts.year <= 0;
        parts.year = isBc ? 1 - parts.year : parts.year;
        var out = new StringBuilder(32);
        DateTimeWriter.date(out, parts, DateStyle.ISO, DateOrder.YMD);
        DateTimeWriter.time(out.append('T'), parts);
        if (offset != Integer.MIN_VALUE) {
            DateTimeWriter.offset(out, offset, true);
        }
        return isBc ? out.append(" BC").toString() : out.toString();
    }
}
