package dev.mainstay.sql.type.time;

import static dev.mainstay.sql.type.time.DateTimeWriter.seconds;
import static dev.mainstay.sql.type.time.DateTimeWriter.two;

import dev.mainstay.sql.type.Formats.IntervalStyle;
import dev.mainstay.sql.type.Interval;

/// Writes intervals in the formats of `IntervalStyle`. Each value needs a new instance.
final class IntervalWriter {

    private final StringBuilder out = new StringBuilder(32);
    private final int years;
    private final int months;
    private final long days;
    private final long hours;
    private final int minutes;
    private final int seconds;
    private final int micros;

    /// True while all fields so far have been zero.
    private boolean isZero = true;

    /// True if the previous field was negative or, in the verbose style, if the first field was.
    private boolean isBefore;

    private IntervalWriter(Interval value) {
        years = value.months() / 12;
        months = value.months() % 12;
        days = value.days();
        long time = value.micros();
        hours = time / Timestamps.HOUR;
        minutes = (int) (time / Timestamps.MINUTE % 60);
        seconds = (int) (time / Timestamps.SECOND % 60);
        micros = (int) (time % Timestamps.SECOND);
    }

    static String format(Interval value, IntervalStyle style) {
        if (!value.isFinite()) {
            return value.infinitySign() > 0 ? "infinity" : "-infinity";
        }
        var writer = new IntervalWriter(value);
        switch (style) {
            case POSTGRES -> writer.postgres();
            case POSTGRES_VERBOSE -> writer.verbose();
            case SQL_STANDARD -> writer.sql(value);
            case ISO_8601 -> writer.iso();
        }
        return writer.out.toString();
    }

    private boolean hasTime() {
        return hours != 0 || minutes != 0 || hasSeconds();
    }

    private boolean hasSeconds() {
        return seconds != 0 || micros != 0;
    }

    private boolean isTimeNegative() {
        return hours < 0 || minutes < 0 || seconds < 0 || micros < 0;
    }

    private void postgres() {
        part(years, "year");
        part(months, "mon");
        part(days, "day");
        if (isZero || hasTime()) {
            if (!isZero) {
                out.append(' ');
            }
            out.append(isTimeNegative() ? "-" : isBefore ? "+" : "");
            long hour = Math.abs(hours);
            if (hour < 10) {
                out.append('0');
            }
            out.append(hour);
            two(out.append(':'), Math.abs(minutes));
            seconds(out.append(':'), seconds, micros, true);
        }
    }

    private void part(long value, String unit) {
        if (value == 0) {
            return;
        }
        if (!isZero) {
            out.append(' ');
        }
        if (isBefore && value > 0) {
            out.append('+');
        }
        out.append(value).append(' ').append(unit);
        if (value != 1) {
            out.append('s');
        }
        isBefore = value < 0;
        isZero = false;
    }

    private void verbose() {
        out.append('@');
        verbosePart(years, "year");
        verbosePart(months, "mon");
        verbosePart(days, "day");
        verbosePart(hours, "hour");
        verbosePart(minutes, "min");
        if (hasSeconds()) {
            out.append(' ');
            boolean isNegative = seconds < 0 || micros < 0;
            if (isNegative && isZero) {
                isBefore = true;
            } else if (isNegative != isBefore) {
                out.append('-');
            }
            seconds(out, seconds, micros, false);
            out.append(Math.abs(seconds) != 1 || micros != 0 ? " secs" : " sec");
            isZero = false;
        }
        if (isZero) {
            out.append(" 0");
        }
        if (isBefore) {
            out.append(" ago");
        }
    }

    private void verbosePart(long number, String unit) {
        if (number == 0) {
            return;
        }
        long value = number;
        if (isZero) {
            isBefore = value < 0;
            value = Math.abs(value);
        } else if (isBefore) {
            value = -value;
        }
        out.append(' ').append(value).append(' ').append(unit).append(value == 1 ? "" : "s");
        isZero = false;
    }

    private void sql(Interval value) {
        boolean isNegative = value.months() < 0 || days < 0 || isTimeNegative();
        boolean isPositive = value.months() > 0 || days > 0 || value.micros() > 0;
        boolean hasMonths = value.months() != 0;
        boolean hasDays = days != 0 || value.micros() != 0;
        if (!isNegative && !isPositive) {
            out.append('0');
            return;
        }
        if ((isNegative && isPositive) || (hasMonths && hasDays)) {
            out.append(value.months() < 0 ? '-' : '+').append(Math.abs(years)).append('-');
            out.append(Math.abs(months)).append(days < 0 ? " -" : " +").append(Math.abs(days));
            out.append(isTimeNegative() ? " -" : " +");
            sqlTime();
            return;
        }
        if (isNegative) {
            out.append('-');
        }
        if (hasMonths) {
            out.append(Math.abs(years)).append('-').append(Math.abs(months));
            return;
        }
        if (days != 0) {
            out.append(Math.abs(days)).append(' ');
        }
        sqlTime();
    }

    private void sqlTime() {
        out.append(Math.abs(hours));
        two(out.append(':'), Math.abs(minutes));
        seconds(out.append(':'), seconds, micros, true);
    }

    private void iso() {
        out.append('P');
        isoPart(years, 'Y');
        isoPart(months, 'M');
        isoPart(days, 'D');
        if (hasTime()) {
            out.append('T');
            isoPart(hours, 'H');
            isoPart(minutes, 'M');
            if (hasSeconds()) {
                if (seconds < 0 || micros < 0) {
                    out.append('-');
                }
                seconds(out, seconds, micros, false);
                out.append('S');
            }
        } else if (out.length() == 1) {
            out.append("T0S");
        }
    }

    private void isoPart(long value, char unit) {
        if (value != 0) {
            out.append(value).append(unit);
        }
    }
}
