package dev.mainstay.sql.type.time;

import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Formats.IntervalStyle;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.time.DateTimeKeywords.Role;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/// Parses an interval with unit words, such as `1 year 2 mons -3 days 04:05:06`, or in SQL's
/// notation without them. It reads from right to left, because a unit follows its number.
final class IntervalReader {

    /// White space, and the punctuation that begins no field.
    private static final String IGNORED = "[\\s\\p{Punct}&&[^-+.]]*+";

    private static final Pattern INFINITY =
            Pattern.compile("(?i)" + IGNORED + "([-+]?)\\s*+infinity(?!/)" + IGNORED);

    private final DateTimeTokens fields;
    private final int range;
    private final IntervalSum sum = new IntervalSum();
    private final Set<Unit> known = EnumSet.noneOf(Unit.class);

    /// The unit of the number to the left; NONE if no unit has been read.
    private Unit unit = Unit.NONE;

    private boolean isAgo;

    /// True if a leading minus applies to all fields.
    private final boolean isNegative;

    private IntervalReader(String text, int range, IntervalStyle style) {
        this.range = range;
        fields = DateTimeTokens.of(text);
        isNegative = style == IntervalStyle.SQL_STANDARD && hasOneLeadingMinus();
    }

    /// @param range the fields of the type, see [IntervalFields]
    static Interval parse(String text, int range, IntervalStyle style) {
        var infinity = INFINITY.matcher(text);
        if (infinity.matches()) {
            return Interval.infinite(!infinity.group(1).equals("-"));
        }
        IntervalSum sum;
        try {
            sum = new IntervalReader(text, range, style).read();
        } catch (DateTimeParseError e) {
            if (e.reason() != DateTimeParseError.Reason.FORMAT) {
                throw e;
            }
            sum = IsoIntervalReader.read(text);
        }
        return sum.interval();
    }

    private boolean hasOneLeadingMinus() {
        if (fields.count() == 0 || fields.get(0).charAt(0) != '-') {
            return false;
        }
        for (int i = 1; i < fields.count(); i++) {
            char first = fields.get(i).charAt(0);
            if (first == '-' || first == '+') {
                return false;
            }
        }
        return true;
    }

    private IntervalSum read() {
        for (int i = fields.count() - 1; i >= 0; i--) {
            var text = fields.get(i);
            switch (fields.kind(i)) {
                case TIME -> time(text, 1);
                case ZONE -> {
                    if (!isSignedTime(text)) {
                        number(text);
                    }
                }
                case DATE, NUMBER -> number(text);
                case STRING, SIGNED -> word(text);
            }
        }
        if (known.isEmpty()) {
            throw DateTimeParseError.format();
        }
        if (isAgo) {
            sum.negate();
        }
        return sum;
    }

    private boolean isSignedTime(String text) {
        if (text.indexOf(':') < 0) {
            return false;
        }
        try {
            time(text.substring(1), text.charAt(0) == '-' ? -1 : 1);
            return true;
        } catch (DateTimeParseError _) {
            return false;
        }
    }

    private void time(String text, int sign) {
        var time = ClockTime.parse(text, range == IntervalFields.MINUTE_TO_SECOND);
        long micros = (time.minute() * 60L + time.second()) * Timestamps.SECOND + time.micros();
        micros =
                IntervalSum.add(
                        micros * sign, IntervalSum.multiply(time.hour(), Timestamps.HOUR * sign));
        add(Unit.HOUR, Unit.MINUTE, Unit.SECOND, Unit.MILLISECOND, Unit.MICROSECOND);
        sum.micros = isNegative && micros > 0 ? -micros : micros;
        unit = Unit.DAY;
    }

    private void add(Unit... found) {
        for (var one : found) {
            if (known.contains(one)) {
                throw DateTimeParseError.format();
            }
        }
        known.addAll(Set.of(found));
    }

    private void number(String text) {
        if (unit == Unit.NONE) {
            unit = IntervalFields.last(range);
        }
        boolean isMinus = text.charAt(0) == '-';
        int from = isMinus || text.charAt(0) == '+' ? 1 : 0;
        int end = Ascii.skipDigits(text, from);
        long value = IntervalSum.parse(text, from, end, isMinus);
        double fraction = 0;
        if (end < text.length() && text.charAt(end) == '-') {
            int months = months(text, end + 1);
            value = IntervalSum.add(IntervalSum.multiply(value, 12), isMinus ? -months : months);
            unit = Unit.MONTH;
        } else if (end < text.length()) {
            if (text.charAt(end) != '.') {
                throw DateTimeParseError.format();
            }
            fraction = NumberPrefixes.fraction(text, end);
        }
        if (isMinus) {
            fraction = -fraction;
        } else if (isNegative) {
            value = -value;
            fraction = -fraction;
        }
        sum.add(unit, value, fraction);
        if (unit == Unit.SECOND && fraction != 0) {
            add(Unit.SECOND, Unit.MILLISECOND, Unit.MICROSECOND);
        } else {
            add(unit);
        }
        if (unit == Unit.HOUR) {
            unit = Unit.DAY;
        }
    }

    /// Reads the months of `years-months`.
    private static int months(String text, int from) {
        int end = Ascii.skipDigits(text, from);
        int months = DateReader.integer(text, from, end);
        if (months >= 12) {
            throw DateTimeParseError.overflow();
        }
        if (end < text.length()) {
            throw DateTimeParseError.format();
        }
        return months;
    }

    private void word(String text) {
        var word = DateTimeKeywords.ofInterval(text);
        if (word == null) {
            throw DateTimeParseError.format();
        }
        if (word.role() == Role.IGNORED) {
            unit = Unit.NONE;
            return;
        }
        isAgo |= word.role() == Role.AGO;
        unit = word.unit();
    }
}
