package dev.mainstay.sql.type.calendar;

import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.Zone.Span;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A zone given as a POSIX specification, such as `EST5EDT,M3.2.0,M11.1.0` or `<+02>-2`. Its
/// offsets count west of UTC. Daylight saving time without rules follows the rules of the USA.
final class PosixZone implements Zone.Rules {

    private static final String DEFAULT_RULES = ",M3.2.0,M11.1.0";
    private static final int LENGTH_MAX = 255;
    private static final int HOURS_MAX = 24 * 7 - 1;
    private static final long DAY = 86_400;

    private final String text;
    private int at;

    private String standard = "";
    private String summer = "";
    private int standardOffset;
    private int summerOffset;
    private Change start = Change.NONE;
    private Change end = Change.NONE;

    /// A yearly transition. With `kind` J, `day` counts from 1 and skips February 29th; with N it
    /// counts from 0; with M it is a day of the week in the given `week` of `month`.
    private record Change(char kind, int month, int week, int day, int seconds) {

        static final Change NONE = new Change('N', 0, 0, 0, 0);

        /// Returns the time of the transition in `year`, in local seconds since 1970.
        long in(int year) {
            int newYear = Julian.day(year, 1, 1) - Julian.UNIX_EPOCH;
            int days =
                    switch (kind) {
                        case 'J' -> newYear + day - (day < 60 || !Julian.isLeap(year) ? 1 : 0);
                        case 'N' -> newYear + day;
                        default -> dayOfMonth(year) - Julian.UNIX_EPOCH;
                    };
            return days * DAY + seconds;
        }

        private int dayOfMonth(int year) {
            int first = Julian.day(year, month, 1);
            int found = first + Math.floorMod(day - Julian.dayOfWeek(first), 7) + 7 * (week - 1);
            return found < first + Julian.daysOfMonth(year, month) ? found : found - 7;
        }
    }

    private static final class Malformed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Malformed() {
            super(null, null, false, false);
        }
    }

    private PosixZone(String text) {
        this.text = text;
    }

    static @Nullable Zone parse(String name) {
        if (name.length() > LENGTH_MAX) {
            return null;
        }
        var upper = name.toUpperCase(Locale.ROOT);
        var rules = new PosixZone(upper);
        try {
            rules.parse();
        } catch (Malformed _) {
            return null;
        }
        return rules.summer.isEmpty()
                ? Zone.fixed(upper, rules.standardOffset, rules.standard)
                : new Zone(upper, rules);
    }

    private void parse() {
        standard = name();
        standardOffset = -offset();
        if (at == text.length()) {
            return;
        }
        summer = name();
        if (summer.isEmpty()) {
            throw new Malformed();
        }
        boolean hasOffset = at < text.length() && peek() != ',' && peek() != ';';
        summerOffset = hasOffset ? -offset() : standardOffset + 3600;
        var rules = at < text.length() ? this : new PosixZone(DEFAULT_RULES);
        start = rules.change();
        if (rules.peek() != ',') {
            throw new Malformed();
        }
        end = rules.change();
        if (rules.at < rules.text.length()) {
            throw new Malformed();
        }
    }

    private char peek() {
        return at < text.length() ? text.charAt(at) : '\0';
    }

    private String name() {
        int from = at;
        if (peek() == '<') {
            int close = text.indexOf('>', at);
            if (close < 0) {
                throw new Malformed();
            }
            at = close + 1;
            return text.substring(from + 1, close);
        }
        while (at < text.length() && "0123456789,-+".indexOf(peek()) < 0) {
            at++;
        }
        return text.substring(from, at);
    }

    private int offset() {
        boolean isNegative = peek() == '-';
        if (isNegative || peek() == '+') {
            at++;
        }
        int seconds = number(0, HOURS_MAX) * 3600;
        if (peek() == ':') {
            at++;
            seconds += number(0, 59) * 60;
            if (peek() == ':') {
                at++;
                seconds += number(0, 60);
            }
        }
        return isNegative ? -seconds : seconds;
    }

    private int number(int min, int max) {
        int from = at;
        int number = 0;
        while (peek() >= '0' && peek() <= '9') {
            number = number * 10 + peek() - '0';
            at++;
            if (number > max) {
                throw new Malformed();
            }
        }
        if (at == from || number < min) {
            throw new Malformed();
        }
        return number;
    }

    private Change change() {
        if (peek() != ',' && peek() != ';') {
            throw new Malformed();
        }
        at++;
        char kind = peek();
        int month = 0;
        int week = 0;
        int day;
        if (kind == 'J') {
            at++;
            day = number(1, 365);
        } else if (kind == 'M') {
            at++;
            month = number(1, 12);
            dot();
            week = number(1, 5);
            dot();
            day = number(0, 6);
        } else {
            kind = 'N';
            day = number(0, 365);
        }
        int seconds = 2 * 3600;
        if (peek() == '/') {
            at++;
            seconds = offset();
        }
        return new Change(kind, month, week, day, seconds);
    }

    private void dot() {
        if (peek() != '.') {
            throw new Malformed();
        }
        at++;
    }

    @Override
    public Span at(long unixSeconds) {
        int year = Julian.yearOf(Math.floorDiv(unixSeconds, DAY) + Julian.UNIX_EPOCH);
        long previous = Long.MIN_VALUE;
        boolean wasSummer = false;
        for (int y = year - 1; y <= year + 1; y++) {
            long summerStart = start.in(y) - standardOffset;
            long summerEnd = end.in(y) - summerOffset;
            boolean isNorthern = summerStart < summerEnd;
            for (int i = 0; i < 2; i++) {
                boolean toSummer = (i == 0) == isNorthern;
                long change = toSummer ? summerStart : summerEnd;
                if (unixSeconds < change) {
                    return span(previous, change, wasSummer);
                }
                previous = change;
                wasSummer = toSummer;
            }
        }
        return span(previous, Long.MAX_VALUE, wasSummer);
    }

    private Span span(long from, long to, boolean isSummer) {
        return new Span(
                from,
                to,
                isSummer ? summerOffset : standardOffset,
                isSummer,
                isSummer ? summer : standard);
    }
}
