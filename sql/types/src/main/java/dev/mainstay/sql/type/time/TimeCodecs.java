package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.Codecs;

/// The codecs of dates, times and intervals.
public final class TimeCodecs {

    private TimeCodecs() {}

    public static void register(Codecs codecs) {
        codecs.add("date_in", new DateCodec())
                .add("time_in", new TimeCodec())
                .add("timetz_in", new TimeTzCodec())
                .add("timestamp_in", new TimestampCodec(false))
                .add("timestamptz_in", new TimestampCodec(true))
                .add("interval_in", new IntervalCodec());
    }
}
