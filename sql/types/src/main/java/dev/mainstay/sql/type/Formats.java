package dev.mainstay.sql.type;

import dev.mainstay.sql.kind.Copyable;

/// The session settings that text input and output depend on.
@Copyable
public record Formats(
        DateStyle dateStyle,
        DateOrder dateOrder,
        IntervalStyle intervalStyle,
        Zone timeZone,
        int extraFloatDigits,
        boolean isByteaHex,
        long nowMicros,
        ObjectNames names,
        Encoding encoding)
        implements FormatsBuilder.With {

    /// Creates formats that cannot resolve names for the reg* types.
    public Formats(
            DateStyle dateStyle,
            DateOrder dateOrder,
            IntervalStyle intervalStyle,
            Zone timeZone,
            int extraFloatDigits,
            boolean isByteaHex,
            long nowMicros) {
        this(
                dateStyle,
                dateOrder,
                intervalStyle,
                timeZone,
                extraFloatDigits,
                isByteaHex,
                nowMicros,
                ObjectNames.NONE,
                Encoding.UTF8);
    }

    /// Returns the start of the transaction for a value that depends on it. A plan that is being
    /// made may come to hold that value, and so will not be cached.
    public long readClock() {
        names.noteClockRead();
        return nowMicros;
    }

    public enum DateStyle {
        ISO,
        SQL,
        POSTGRES,
        GERMAN
    }

    /// How `01/02/03` is read.
    public enum DateOrder {
        MDY,
        DMY,
        YMD
    }

    public enum IntervalStyle {
        POSTGRES,
        POSTGRES_VERBOSE,
        SQL_STANDARD,
        ISO_8601
    }

    /// PostgreSQL's own defaults, in UTC. `nowMicros`, what 'now' and 'today' mean, counts from
    /// 2000-01-01 UTC.
    public static final Formats DEFAULT =
            new Formats(DateStyle.ISO, DateOrder.MDY, IntervalStyle.POSTGRES, Zone.UTC, 1, true, 0);
}
