package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.TimeTz;
import java.nio.ByteBuffer;

/// The codec of `timetz`. It sorts by UTC time, then by offset.
final class TimeTzCodec implements Codec {

    private static final int SIZE = 12;
    private static final int OFFSET_END = 16 * 3600;

    @Override
    public Object parse(String text, int typmod, Formats formats) {
        try {
            var reader = DateTimeReader.time(text, formats, true);
            long time = SecondsPrecision.time(reader.parts().timeOfDay(), typmod);
            return new TimeTz(time, reader.secondsWest());
        } catch (DateTimeParseError e) {
            throw e.about(text, "time with time zone");
        }
    }

    @Override
    public String format(Object value, Formats formats) {
        var time = (TimeTz) value;
        var out = new StringBuilder(21);
        TimeCodec.write(out, time.micros());
        DateTimeWriter.offset(out, -time.secondsWest(), false);
        return out.toString();
    }

    @Override
    public Object decode(byte[] binary, int typmod) {
        var in = BinaryInput.fixed(binary, SIZE);
        long time = TimeCodec.checked(in.getLong());
        int west = in.getInt();
        if (west <= -OFFSET_END || west >= OFFSET_END) {
            throw new SqlException(
                    SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range");
        }
        return new TimeTz(SecondsPrecision.time(time, typmod), west);
    }

    @Override
    public byte[] encode(Object value) {
        var time = (TimeTz) value;
        return ByteBuffer.allocate(SIZE).putLong(time.micros()).putInt(time.secondsWest()).array();
    }

    @Override
    public int compare(Object a, Object b) {
        var x = (TimeTz) a;
        var y = (TimeTz) b;
        int order = Long.compare(moment(x), moment(y));
        return order != 0 ? order : Integer.compare(x.secondsWest(), y.secondsWest());
    }

    private static long moment(TimeTz time) {
        return time.micros() + time.secondsWest() * Timestamps.SECOND;
    }
}
