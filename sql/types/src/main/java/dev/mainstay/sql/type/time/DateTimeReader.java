package dev.mainstay.sql.type.time;

import static dev.mainstay.sql.type.time.DateReader.*;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Ascii;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Abbreviations;
import dev.mainstay.sql.type.calendar.Abbreviations.Abbreviation;
import dev.mainstay.sql.type.calendar.Julian;
import dev.mainstay.sql.type.calendar.Zones;
import dev.mainstay.sql.type.time.DateTimeKeywords.Unit;
import dev.mainstay.sql.type.time.DateTimeTokens.Kind;
import org.jspecify.annotations.Nullable;

/// Parses a date, a time or both, in any unambiguous order and notation. Each text needs a new
/// instance.
final class DateTimeReader {

    private static final int NOON = 12;

    private final Formats formats;
    private final boolean isTimeOnly;
    private final DateReader reader;
    private final DateTimeParts parts;
    private final DateTimeTokens fields;

    private int known;

    /// The unit of the next number, as named by the preceding keyword.
    private Unit prefix = Unit.NONE;

    private int amPm = -1;
    private boolean isBc;
    private boolean isJulian;
    private boolean hasMonthName;
    private @Nullable Zone namedZone;
    private @Nullable Abbreviation abbreviation;

    /// EPOCH, INFINITY or MINUS_INFINITY where the text says so, else NONE.
    private Unit special = Unit.NONE;

    private int secondsWest;

    private DateTimeReader(String text, Formats formats, boolean isTimeOnly) {
        this.formats = formats;
        this.isTimeOnly = isTimeOnly;
        reader = new DateReader(formats.dateOrder());
        parts = reader.parts;
        fields = DateTimeTokens.of(text);
    }

    static DateTimeReader dateTime(String text, Formats formats) {
        var reader = new DateTimeReader(text, formats, false);
        reader.read();
        if (reader.special == Unit.NONE) {
            if ((reader.known & DATE) != DATE) {
                throw DateTimeParseError.format();
            }
            reader.resolveZone();
        }
        return reader;
    }

    /// @param keepsZone whether the caller uses the offset, which may depend on today's date
    static DateTimeReader time(String text, Formats formats, boolean keepsZone) {
        var reader = new DateTimeReader(text, formats, true);
        reader.read();
        if (reader.parts.isTimeTooLate()) {
            throw DateTimeParseError.overflow();
        }
        if ((reader.known & TIME) != TIME) {
            throw DateTimeParseError.format();
        }
        reader.resolveZoneOfTime(keepsZone);
        return reader;
    }

    DateTimeParts parts() {
        return parts;
    }

    Unit special() {
        return special;
    }

    int secondsWest() {
        return secondsWest;
    }

    private void read() {
        for (int i = 0; i < fields.count(); i++) {
            var text = fields.get(i);
            int found =
                    switch (fields.kind(i)) {
                        case DATE -> date(i, text);
                        case TIME -> time(text);
                        case ZONE -> zone(text);
                        case NUMBER -> prefix == Unit.NONE ? number(i, text) : labelled(text);
                        case STRING, SIGNED -> word(i, text);
                    };
            known |= once(known, found);
        }
        reader.validate(known, isJulian, isBc);
        if (amPm >= 0) {
            if (parts.hour > NOON) {
                throw DateTimeParseError.overflow();
            }
            parts.hour = parts.hour % NOON + amPm * NOON;
        }
    }

    private int date(int index, String text) {
        if (isTimeOnly) {
            boolean isDate =
                    index == 0
                            && fields.count() >= 2
                            && (fields.kind(fields.count() - 1) == Kind.DATE
                                    || fields.kind(1) == Kind.TIME);
            return isDate ? reader.date(text, known) : zoneOrTimeWithZone(text);
        }
        if (prefix == Unit.JULIAN) {
            int digits = Ascii.skipDigits(text, 0);
            parts.date(integer(text, 0, digits));
            isJulian = true;
            secondsWest = offset(text.substring(digits));
            prefix = Unit.NONE;
            return DATE | TIME | ZONE;
        }
        if (prefix != Unit.NONE || (known & (MONTH | DAY)) == (MONTH | DAY)) {
            return zoneOrTimeWithZone(text);
        }
        return reader.date(text, known);
    }

    /// Reads a zone name such as `America/New_York`, or a time with an offset such as `040506-08`.
    private int zoneOrTimeWithZone(String text) {
        if (!Ascii.isDigit(text.charAt(0)) && prefix == Unit.NONE) {
            namedZone = Zones.find(text);
            if (namedZone == null) {
                throw SqlErrors.invalidParameter("time zone \"" + text + "\" not recognized");
            }
            return ZONE;
        }
        if (prefix != Unit.NONE && prefix != Unit.TIME) {
            throw DateTimeParseError.format();
        }
        prefix = Unit.NONE;
        int minus = text.indexOf('-');
        if ((known & TIME) == TIME || minus < 0) {
            throw DateTimeParseError.format();
        }
        secondsWest = offset(text.substring(minus));
        return reader.run(text.substring(0, minus), isTimeOnly ? known | DATE : known) | ZONE;
    }

    private int time(String text) {
        if (prefix != Unit.NONE && !isTimeOnly) {
            if (prefix != Unit.TIME) {
                throw DateTimeParseError.format();
            }
            prefix = Unit.NONE;
        }
        var time = ClockTime.parse(text, false);
        if (time.hour() > Integer.MAX_VALUE) {
            throw DateTimeParseError.overflow();
        }
        parts.time((int) time.hour(), time.minute(), time.second(), time.micros());
        if (!isTimeOnly && parts.isTimeTooLate()) {
            throw DateTimeParseError.overflow();
        }
        return TIME;
    }

    private int zone(String text) {
        secondsWest = offset(text);
        return ZONE;
    }

    private int number(int index, String text) {
        int point = text.indexOf('.');
        int length = text.length();
        if (isTimeOnly) {
            if (point >= 0
                    && index == 0
                    && fields.count() >= 2
                    && fields.kind(fields.count() - 1) == Kind.DATE) {
                return reader.date(text, known);
            }
            if (point >= 0 && point <= 2) {
                throw DateTimeParseError.format();
            }
            return point >= 0 || length > 4
                    ? reader.run(text, known | DATE)
                    : reader.number(text, false, known | DATE);
        }
        if (point >= 0 && (known & DATE) == 0) {
            return reader.date(text, known);
        }
        if (point > 2 || (point < 0 && length >= 6 && isIncomplete())) {
            return reader.run(text, known);
        }
        return reader.number(text, hasMonthName, known);
    }

    private boolean isIncomplete() {
        return (known & DATE) == 0 || (known & TIME) == 0;
    }

    /// Reads a number that follows its unit, as in `J2451187` or `y2001m02d04`.
    private int labelled(String text) {
        var label = prefix;
        prefix = Unit.NONE;
        int digits = Ascii.skipDigits(text, 0);
        int value = integer(text, 0, digits);
        boolean hasFraction = digits < text.length();
        if (hasFraction && label != Unit.JULIAN && label != Unit.TIME && label != Unit.SECOND) {
            throw DateTimeParseError.format();
        }
        return switch (label) {
            case YEAR -> set(YEAR, value);
            case MONTH ->
                    (known & MONTH) != 0 && (known & HOUR) != 0
                            ? set(MINUTE, value)
                            : set(MONTH, value);
            case DAY -> set(DAY, value);
            case HOUR -> set(HOUR, value);
            case MINUTE -> set(MINUTE, value);
            case SECOND -> {
                set(SECOND, value);
                if (hasFraction) {
                    parts.micros = fraction(text, digits);
                }
                yield hasFraction ? SECONDS : SECOND;
            }
            case JULIAN -> {
                parts.date(value);
                isJulian = true;
                if (hasFraction) {
                    parts.time((long) (NumberPrefixes.fraction(text, digits) * Timestamps.DAY));
                }
                yield hasFraction ? DATE | TIME : DATE;
            }
            case TIME -> {
                int found = reader.run(text, known | DATE);
                if (found != TIME) {
                    throw DateTimeParseError.format();
                }
                yield found;
            }
            default -> throw DateTimeParseError.format();
        };
    }

    private int set(int part, int value) {
        reader.set(part, value);
        return part;
    }

    private int word(int index, String text) {
        var zone = Abbreviations.find(text);
        if (zone != null) {
            if (zone.zoneName() != null) {
                abbreviation = zone;
            } else {
                secondsWest = -zone.offset();
            }
            return zone.isDst() ? ZONE | SUMMER_ZONE : ZONE;
        }
        var word = DateTimeKeywords.ofDate(text);
        if (word == null) {
            namedZone = Zones.find(text);
            if (namedZone == null) {
                throw DateTimeParseError.format();
            }
            return ZONE;
        }
        return switch (word.role()) {
            case IGNORED -> 0;
            case MOMENT -> isTimeOnly ? momentOfDay(word.unit()) : moment(word.unit());
            case MONTH -> month(word.number());
            case SUMMER -> {
                secondsWest -= word.number();
                yield SUMMER | SUMMER_ZONE;
            }
            case AM_PM -> {
                amPm = word.number();
                yield AM_PM;
            }
            case ERA -> {
                isBc = word.number() == 1;
                yield ERA;
            }
            case DAY_OF_WEEK -> {
                if (isTimeOnly) {
                    throw DateTimeParseError.format();
                }
                yield DAY_OF_WEEK;
            }
            case UNIT -> {
                prefix = word.unit();
                yield 0;
            }
            case TIME_FOLLOWS -> {
                expectTime(index);
                prefix = Unit.TIME;
                yield 0;
            }
            case AGO -> throw DateTimeParseError.format();
        };
    }

    private void expectTime(int index) {
        boolean isLast = index + 1 >= fields.count();
        var next = isLast ? Kind.STRING : fields.kind(index + 1);
        boolean isTime = next == Kind.NUMBER || next == Kind.TIME || next == Kind.DATE;
        if (!isTime || (!isTimeOnly && (known & DATE) != DATE)) {
            throw DateTimeParseError.format();
        }
    }

    private int month(int month) {
        if (isTimeOnly) {
            throw DateTimeParseError.format();
        }
        int found = MONTH;
        boolean hasNumber = (known & MONTH) != 0 && !hasMonthName && (known & DAY) == 0;
        if (hasNumber && parts.month >= 1 && parts.month <= 31) {
            // The number that was read as the month is really the day.
            parts.day = parts.month;
            found = DAY;
        }
        hasMonthName = true;
        parts.month = month;
        return found;
    }

    private long localNow() {
        return Timestamps.toLocal(formats.readClock(), formats.timeZone());
    }

    private int today() {
        return Timestamps.toDate(localNow()) + Julian.EPOCH;
    }

    private int moment(Unit moment) {
        switch (moment) {
            case NOW -> {
                parts.date(today());
                parts.time(Math.floorMod(localNow(), Timestamps.DAY));
                secondsWest = -Timestamps.span(formats.timeZone(), formats.readClock()).offset();
                return DATE | TIME | ZONE;
            }
            case TODAY -> parts.date(today());
            case TOMORROW -> parts.date(today() + 1);
            case YESTERDAY -> parts.date(today() - 1);
            case ALL_BALLS -> {
                parts.time(0);
                secondsWest = 0;
                return TIME | ZONE;
            }
            default -> {
                special = moment;
                return SPECIAL;
            }
        }
        special = Unit.NONE;
        return DATE;
    }

    private int momentOfDay(Unit moment) {
        if (moment == Unit.NOW) {
            parts.time(Math.floorMod(localNow(), Timestamps.DAY));
            return TIME;
        }
        if (moment == Unit.ALL_BALLS) {
            parts.time(0);
            return TIME | ZONE;
        }
        throw DateTimeParseError.format();
    }

    private void resolveZone() {
        if ((namedZone != null || abbreviation != null || (known & ZONE) == 0)
                && (known & SUMMER) != 0) {
            throw DateTimeParseError.format();
        }
        if (namedZone != null) {
            secondsWest = west(namedZone, parts);
        }
        if (abbreviation != null) {
            secondsWest = west(abbreviation, parts);
        }
        if ((known & ZONE) == 0) {
            secondsWest = west(formats.timeZone(), parts);
        }
    }

    /// Resolves the zone of a time. A zone whose offset varies requires a date.
    private void resolveZoneOfTime(boolean keepsZone) {
        if (namedZone != null) {
            var span = namedZone.at(0);
            boolean isFixed = span.to() == Long.MAX_VALUE && span.from() == Long.MIN_VALUE;
            if (!isFixed && (known & DATE) != DATE) {
                throw DateTimeParseError.format();
            }
            if (isFixed) {
                parts.date(Julian.EPOCH);
            }
        } else if (abbreviation != null || (known & ZONE) == 0) {
            if ((known & DATE) == 0) {
                parts.date(keepsZone ? today() : Julian.EPOCH);
            } else if ((known & DATE) != DATE) {
                throw DateTimeParseError.format();
            }
        }
        resolveZone();
    }

    static int west(Zone zone, DateTimeParts parts) {
        return Julian.isValid(parts.year, parts.month)
                ? -zone.atLocal(parts.localSeconds()).offset()
                : 0;
    }

    private static int west(Abbreviation abbreviation, DateTimeParts parts) {
        var zone = abbreviation.zone();
        if (zone == null) {
            return 0;
        }
        int offset = -west(zone, parts);
        return -abbreviation.offsetAt(zone, parts.localSeconds() - offset, offset);
    }

    /// Parses `+hh`, `+hhmm`, `+hh:mm` or `+hh:mm:ss`, and returns seconds west of UTC.
    static int offset(String text) {
        if (text.isEmpty() || (text.charAt(0) != '+' && text.charAt(0) != '-')) {
            throw DateTimeParseError.format();
        }
        int end = Ascii.skipDigits(text, 1);
        int hours = displacement(text, 1, end);
        int minutes = 0;
        int seconds = 0;
        if (end < text.length() && text.charAt(end) == ':') {
            int from = end + 1;
            end = Ascii.skipDigits(text, from);
            minutes = displacement(text, from, end);
            if (end < text.length() && text.charAt(end) == ':') {
                from = end + 1;
                end = Ascii.skipDigits(text, from);
                seconds = displacement(text, from, end);
            }
        } else if (end == text.length() && end > 3) {
            minutes = hours % 100;
            hours /= 100;
        }
        if (hours > 15 || minutes > 59 || seconds > 59) {
            throw DateTimeParseError.zone();
        }
        if (end < text.length()) {
            throw DateTimeParseError.format();
        }
        int offset = (hours * 60 + minutes) * 60 + seconds;
        return text.charAt(0) == '-' ? offset : -offset;
    }

    private static int displacement(String text, int from, int to) {
        try {
            return integer(text, from, to);
        } catch (DateTimeParseError _) {
            throw DateTimeParseError.zone();
        }
    }
}
