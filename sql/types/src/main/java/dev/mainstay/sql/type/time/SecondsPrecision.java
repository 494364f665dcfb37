package dev.mainstay.sql.type.time;

import dev.mainstay.sql.error.SqlErrors;

/// Handles the precision of fractional seconds, as in `time(3)`.
public final class SecondsPrecision {

    private static final int MAX = 6;

    private static final int[] SCALES = {1_000_000, 100_000, 10_000, 1000, 100, 10, 1};

    private SecondsPrecision() {}

    /// @param typmod -1 for none
    public static long timestamp(long timestamp, int typmod) {
        return typmod < 0 || typmod == MAX || !Timestamps.isFinite(timestamp)
                ? timestamp
                : round(timestamp, typmod, "timestamp");
    }

    /// @param typmod -1 for none
    public static long time(long time, int typmod) {
        return typmod < 0 ? time : round(time, typmod, "time");
    }

    /// Rounds microseconds to the precision, with ties away from zero.
    static long round(long micros, int precision, String type) {
        if (precision > MAX) {
            throw SqlErrors.invalidParameter(
                    type + "(" + precision + ") precision must be between 0 and " + MAX);
        }
        int scale = SCALES[precision];
        int half = scale / 2;
        return micros >= 0 ? (micros + half) / scale * scale : -((-micros + half) / scale * scale);
    }
}
