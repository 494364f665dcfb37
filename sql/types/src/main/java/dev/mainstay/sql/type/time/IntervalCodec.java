package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Interval;
import java.nio.ByteBuffer;

/// The codec of `interval`. It compares as if each month had 30 days and each day 24 hours.
final class IntervalCodec implements Codec {

    private static final int SIZE = 16;
    private static final long DAYS_OF_MONTH = 30;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        try {
            int range = IntervalFields.range(typmod);
            var value = IntervalReader.parse(text, range, formats.intervalStyle());
            return IntervalFields.fit(value, typmod);
        } catch (DateTimeParseError e) {
            throw e.aboutInterval(text);
        }
    }

    @Override
    public String format(Object value, Formats formats) {
        return IntervalWriter.format((Interval) value, formats.intervalStyle());
    }

    /// On the wire the extreme fields mean an infinity, as in PostgreSQL 17 and later.
    @Override
    public Object decode(byte[] binary, int typmod) {
        var value = fields(binary);
        var infinity = Interval.infinite(value.months() > 0);
        return compareFields(value, infinity) == 0 ? infinity : IntervalFields.fit(value, typmod);
    }

    private static Interval fields(byte[] binary) {
        var in = BinaryInput.fixed(binary, SIZE);
        long micros = in.getLong();
        int days = in.getInt();
        return new Interval(in.getInt(), days, micros);
    }

    /// Stores an infinity as one byte with its sign.
    @Override
    public byte[] store(Object value) {
        int sign = ((Interval) value).infinitySign();
        return sign == 0 ? encode(value) : new byte[] {(byte) sign};
    }

    @Override
    public Object load(byte[] stored) {
        return stored.length == 1 ? Interval.infinite(stored[0] > 0) : fields(stored);
    }

    @Override
    public byte[] encode(Object value) {
        var interval = (Interval) value;
        return ByteBuffer.allocate(SIZE)
                .putLong(interval.micros())
                .putInt(interval.days())
                .putInt(interval.months())
                .array();
    }

    private static long days(Interval value) {
        return value.months() * DAYS_OF_MONTH
                + value.days()
                + Math.floorDiv(value.micros(), Timestamps.DAY);
    }

    private static long rest(Interval value) {
        return Math.floorMod(value.micros(), Timestamps.DAY);
    }

    @Override
    public int compare(Object a, Object b) {
        var x = (Interval) a;
        var y = (Interval) b;
        int order = compareFields(x, y);
        return order != 0 ? order : Integer.compare(x.infinitySign(), y.infinitySign());
    }

    private static int compareFields(Interval x, Interval y) {
        int order = Long.compare(days(x), days(y));
        return order != 0 ? order : Long.compare(rest(x), rest(y));
    }

    @Override
    public int hash(Object value) {
        var interval = (Interval) value;
        return Long.hashCode(days(interval)) * 31 + Long.hashCode(rest(interval));
    }
}
