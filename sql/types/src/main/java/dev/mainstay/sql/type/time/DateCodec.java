package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.calendar.Julian;

/// The codec of `date`.
final class DateCodec implements Codec {

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        DateTimeReader reader;
        try {
            reader = DateTimeReader.dateTime(text, formats);
        } catch (DateTimeParseError e) {
            throw e.about(text, "date");
        }
        return switch (reader.special()) {
            case INFINITY -> Timestamps.DATE_INFINITY;
            case MINUS_INFINITY -> Timestamps.DATE_MINUS_INFINITY;
            case EPOCH -> Julian.UNIX_EPOCH - Julian.EPOCH;
            default -> reader.parts().toDate(text);
        };
    }

    @Override
    public String format(Object value, Formats formats) {
        return text((Integer) value, formats.dateStyle(), formats.dateOrder());
    }

    static String text(int date, Formats.DateStyle style, Formats.DateOrder order) {
        if (!Timestamps.isFiniteDate(date)) {
            return date == Timestamps.DATE_INFINITY ? "infinity" : "-infinity";
        }
        var parts = new DateTimeParts();
        parts.date(date + Julian.EPOCH);
        var out = new StringBuilder(12);
        DateTimeWriter.date(out, parts, style, order);
        return out.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        int date = BinaryInput.fixed(binary, Integer.BYTES).getInt();
        if (Timestamps.isFiniteDate(date) && !Timestamps.isValidDate(date)) {
            throw Timestamps.dateOutOfRange();
        }
        return date;
    }

    @Override
    public byte[] encode(Object value) {
        int date = (Integer) value;
        return new byte[] {
            (byte) (date >> 24), (byte) (date >> 16), (byte) (date >> 8), (byte) date
        };
    }

    @Override
    public int compare(Object a, Object b) {
        return Integer.compare((Integer) a, (Integer) b);
    }

    @Override
    public int hash(Object value) {
        return (Integer) value;
    }
}
