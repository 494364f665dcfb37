package dev.mainstay.sql.function.format;

import static dev.mainstay.sql.function.format.DateTemplate.isSeparator;
import static dev.mainstay.sql.type.Ascii.isSpace;

import dev.mainstay.sql.function.format.DatePattern.Field;
import dev.mainstay.sql.function.format.DateTemplate.Kind;
import dev.mainstay.sql.function.format.DateTemplate.Node;
import dev.mainstay.sql.function.format.DateTemplate.Ordinal;
import dev.mainstay.sql.type.Zone;
import dev.mainstay.sql.type.calendar.Abbreviations;
import java.util.List;
import java.util.Locale;

/// Parses a date by a template. Blanks and punctuation need not match exactly unless the template
/// has `FX`. Each text needs a new instance.
final class DateScanner {

    private static final int[] TENS = {100_000, 10_000, 1000, 100, 10, 1};

    private static final int ABBREVIATION_MAX = 10;

    private final String input;
    private final List<Node> nodes;
    private final boolean isStandard;
    private final ScannedDate found = new ScannedDate();
    private int at;
    private boolean isFixed;

    /// The number of input characters that were skipped beyond those in the template.
    private int skipped;

    /// @param isStandard true if the text must match the template exactly, as the SQL standard
    ///   requires
    private DateScanner(String input, String template, boolean isStandard) {
        this.input = input;
        this.isStandard = isStandard;
        isFixed = isStandard;
        nodes = DateTemplate.of(template).nodes();
    }

    static ScannedDate standard(String input, String template) {
        var scanner = new DateScanner(input, template, true);
        scanner.scan();
        return scanner.found;
    }

    static long timestamp(String input, String template, Zone zone) {
        var scanner = new DateScanner(input, template, false);
        scanner.scan();
        return scanner.found.timestamp(input, zone);
    }

    static int date(String input, String template) {
        var scanner = new DateScanner(input, template, false);
        scanner.scan();
        return scanner.found.date(input);
    }

    private boolean isOver() {
        return at >= input.length();
    }

    private void skipSpaces() {
        while (!isOver() && isSpace(input.charAt(at))) {
            at++;
            skipped++;
        }
    }

    private void scan() {
        int i = 0;
        for (; i < nodes.size() && !isOver(); i++) {
            var node = nodes.get(i);
            var pattern = node.pattern();
            boolean isField = pattern != null;
            boolean isFixing = pattern != null && pattern.field() == Field.FIXED;
            if (!isFixed && !isFixing && (isField || i == 0)) {
                skipSpaces();
            }
            if (pattern == null) {
                pass(node);
                continue;
            }
            found.use(pattern.field().calendar);
            field(i, pattern);
            if (node.ordinal() != Ordinal.NONE) {
                at = Math.min(at + 2, input.length());
            }
            if (!isFixed) {
                skipped = 0;
                skipSpaces();
            }
        }
        if (isStandard) {
            checkEnd(i);
        }
    }

    private void checkEnd(int index) {
        if (index < nodes.size()) {
            throw ScanErrors.invalid("input string is too short for datetime format");
        }
        skipSpaces();
        if (!isOver()) {
            throw ScanErrors.invalid(
                    "trailing characters remain in input string after datetime format");
        }
    }

    /// Consumes a template character that is not a field.
    private void pass(Node node) {
        int next = isOver() ? at : at + Character.charCount(input.codePointAt(at));
        if (isStandard && !input.substring(at, next).equals(node.text())) {
            var kind = node.kind() == Kind.TEXT ? "character" : "separator";
            throw ScanErrors.invalid("unmatched format " + kind + " \"" + node.text() + "\"");
        }
        if (isFixed) {
            at = next;
        } else if (node.kind() == Kind.TEXT || node.kind() == Kind.OTHER) {
            if (skipped > 0) {
                skipped--;
            } else {
                at = next;
            }
        } else {
            skipped--;
            if (!isOver() && (isSpace(input.charAt(at)) || isSeparator(input.charAt(at)))) {
                at++;
                skipped++;
            }
        }
    }

    private void field(int index, DatePattern pattern) {
        int length = pattern.text().length();
        switch (pattern.field()) {
            case FIXED -> isFixed = true;
            case AM_DOTTED -> found.afternoon(word(pattern, "A.M.", "P.M."), pattern);
            case AM -> found.afternoon(word(pattern, "AM", "PM"), pattern);
            case AD_DOTTED -> found.era(word(pattern, "A.D.", "B.C."), pattern);
            case AD -> found.era(word(pattern, "AD", "BC"), pattern);
            case MONTH_NAME -> found.month(word(pattern, CalendarNames.MONTHS) + 1, pattern);
            case SHORT_MONTH_NAME ->
                    found.month(word(pattern, CalendarNames.SHORT_MONTHS) + 1, pattern);
            case ROMAN_MONTH ->
                    found.month(12 - word(pattern, CalendarNames.ROMAN_MONTHS), pattern);
            case DAY_NAME -> found.weekday(word(pattern, CalendarNames.DAYS), pattern);
            case SHORT_DAY_NAME -> found.weekday(word(pattern, CalendarNames.SHORT_DAYS), pattern);
            case HOUR12, HOUR24 -> found.hour(number(index, 2), pattern);
            case ISO_DAY_OF_WEEK -> found.isoWeekday(number(index, 1), pattern);
            case ISO_DAY_OF_YEAR -> found.dayOfYear(number(index, 3), pattern);
            case FRACTION, MILLISECOND, MICROSECOND -> fraction(index, pattern);
            case ZONE -> zone(index, pattern);
            case OFFSET -> offset(index, pattern);
            case ZONE_HOUR -> zoneHour(index, pattern);
            case ZONE_MINUTE -> found.zoneMinute(number(index, 2), pattern);
            case YEAR_WITH_COMMA -> yearWithComma(pattern);
            case YEAR, ISO_YEAR -> {
                int from = at;
                int year = number(index, length);
                found.year(year, at - from, length, pattern);
            }
            case QUARTER -> number(index, length);
            default -> found.set(number(index, length), pattern);
        }
    }

    private void fraction(int index, DatePattern pattern) {
        boolean isMillis = pattern.field() == Field.MILLISECOND;
        boolean isMicros = pattern.field() == Field.MICROSECOND;
        int digits = isMillis ? 3 : isMicros ? 6 : pattern.text().charAt(2) - '0';
        int from = at;
        int value = number(index, digits);
        int count = Math.clamp(at - from, 1, 6);
        if (isMillis) {
            found.millis(value * (count == 1 ? 100 : count == 2 ? 10 : 1), pattern);
        } else {
            found.micros(value * TENS[count - 1], isMicros ? 0 : digits, pattern);
        }
    }

    /// Reads the longest abbreviation of a zone that the input begins with, or else an offset.
    private void zone(int index, DatePattern pattern) {
        for (int end = Math.min(at + ABBREVIATION_MAX, input.length()); end > at; end--) {
            var known = Abbreviations.find(input.substring(at, end).toLowerCase(Locale.ROOT));
            if (known != null) {
                found.abbreviation(known);
                at = end;
                return;
            }
        }
        if (!isOver() && Character.isLetter(input.charAt(at))) {
            throw ScanErrors.invalid(
                            "invalid value \"%s\" for \"%s\""
                                    .formatted(input.substring(at), pattern.text()))
                    .withDetail("Time zone abbreviation is not recognized.");
        }
        offset(index, pattern);
    }

    private void offset(int index, DatePattern pattern) {
        zoneHour(index, pattern);
        if (input.startsWith(":", at)) {
            at++;
            found.zoneMinute(number(index, 2), pattern);
        }
    }

    /// Reads the hour of a zone offset. Its minus sign may already have been skipped as a
    /// separator.
    private void zoneHour(int index, DatePattern pattern) {
        char c = isOver() ? 0 : input.charAt(at);
        boolean isNegative;
        if (c == '+' || c == '-' || c == ' ') {
            isNegative = c == '-';
            at++;
        } else {
            isNegative = skipped > 0 && input.charAt(at - 1) == '-';
        }
        found.zoneHour(number(index, 2), isNegative, pattern);
    }

    private void yearWithComma(DatePattern pattern) {
        int comma = digitsEnd(at);
        int end = digitsEnd(Math.min(comma + 1, input.length()));
        boolean isYear = comma > at && comma < input.length() && input.charAt(comma) == ',';
        if (!isYear || end == comma + 1) {
            throw ScanErrors.invalid("invalid input string for \"Y,YYY\"");
        }
        end = Math.min(end, comma + 4);
        int year =
                Integer.parseInt(input.substring(at, comma)) * 1000
                        + Integer.parseInt(input.substring(comma + 1, end));
        found.year(year, 4, 4, pattern);
        at = end;
    }

    private int digitsEnd(int from) {
        int end = from;
        while (end < input.length() && input.charAt(end) >= '0' && input.charAt(end) <= '9') {
            end++;
        }
        return end;
    }

    /// Reads one of the names, ignoring case, and returns its index.
    private int word(DatePattern pattern, String... names) {
        for (int i = 0; i < names.length; i++) {
            if (input.regionMatches(true, at, names[i], 0, names[i].length())) {
                at += names[i].length();
                return i;
            }
        }
        int end = at;
        while (end < input.length() && !isSpace(input.charAt(end))) {
            end++;
        }
        throw ScanErrors.noSuchName(input.substring(at, end), pattern.text());
    }

    /// Reads an integer of `length` characters, or of any length with `FM` or if no digit can
    /// follow the field.
    private int number(int index, int length) {
        var name = nodes.get(index).pattern();
        var field = name == null ? "" : name.text();
        while (!isOver() && isSpace(input.charAt(at))) {
            at++;
        }
        int from = at;
        boolean isOpen = nodes.get(index).isFilled() || isBeforeGap(index);
        int limit = isOpen ? input.length() : Math.min(from + length, input.length());
        if (!isOpen && limit - from < length) {
            throw ScanErrors.tooShort(field, length, limit - from);
        }
        boolean hasSign = from < limit && (input.charAt(from) == '-' || input.charAt(from) == '+');
        int end = Math.min(digitsEnd(hasSign ? from + 1 : from), limit);
        var copy = input.substring(from, Math.min(from + length, input.length()));
        if (end == (hasSign ? from + 1 : from)) {
            throw ScanErrors.notInteger(copy, field);
        }
        if (!isOpen && end - from < length) {
            throw ScanErrors.tooFewDigits(copy, field, length, end - from);
        }
        at = end;
        return ScanErrors.integer(input.substring(from, end), field);
    }

    /// Returns true if the template allows no digit directly after the node at `index`.
    private boolean isBeforeGap(int index) {
        if (nodes.get(index).ordinal() != Ordinal.NONE || index + 1 == nodes.size()) {
            return true;
        }
        var next = nodes.get(index + 1);
        var pattern = next.pattern();
        if (pattern != null) {
            return !pattern.field().isDigits;
        }
        char c = next.text().charAt(0);
        return c < '0' || c > '9';
    }
}
