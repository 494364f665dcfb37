package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.CheckedList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A pattern in a date template, such as `YYYY`. A pattern that writes letters has one spelling for
/// each case that it can write; the other patterns are also accepted in lower case.
record DatePattern(String text, Field field, Case letters) {

    enum Case {
        UPPER,
        CAPITAL,
        LOWER
    }

    /// The calendar that a field belongs to when a date is parsed.
    enum Calendar {
        ANY,
        GREGORIAN,
        ISO_WEEK
    }

    /// The meaning of a pattern. `isDigits` is true for a field that is written as digits.
    enum Field {
        AD_DOTTED(false, Calendar.ANY),
        AM_DOTTED(false, Calendar.ANY),
        AD(false, Calendar.ANY),
        AM(false, Calendar.ANY),
        CENTURY(true, Calendar.ANY),
        DAY_NAME(false, Calendar.ANY),
        DAY_OF_YEAR(true, Calendar.GREGORIAN),
        DAY(true, Calendar.GREGORIAN),
        SHORT_DAY_NAME(false, Calendar.ANY),
        DAY_OF_WEEK(true, Calendar.GREGORIAN),
        FRACTION(false, Calendar.ANY),
        FIXED(false, Calendar.ANY),
        HOUR24(true, Calendar.ANY),
        HOUR12(true, Calendar.ANY),
        ISO_DAY_OF_YEAR(true, Calendar.ISO_WEEK),
        ISO_DAY_OF_WEEK(true, Calendar.ISO_WEEK),
        ISO_WEEK(true, Calendar.ISO_WEEK),
        ISO_YEAR(true, Calendar.ISO_WEEK),
        JULIAN(true, Calendar.ANY),
        MINUTE(true, Calendar.ANY),
        MONTH(true, Calendar.GREGORIAN),
        MONTH_NAME(false, Calendar.GREGORIAN),
        SHORT_MONTH_NAME(false, Calendar.GREGORIAN),
        MILLISECOND(true, Calendar.ANY),
        OFFSET(false, Calendar.ANY),
        QUARTER(true, Calendar.ANY),
        ROMAN_MONTH(false, Calendar.GREGORIAN),
        SECOND_OF_DAY(true, Calendar.ANY),
        SECOND(true, Calendar.ANY),
        ZONE_HOUR(false, Calendar.ANY),
        ZONE_MINUTE(true, Calendar.ANY),
        ZONE(false, Calendar.ANY),
        MICROSECOND(true, Calendar.ANY),
        WEEK_OF_YEAR(true, Calendar.GREGORIAN),
        WEEK_OF_MONTH(true, Calendar.GREGORIAN),
        YEAR_WITH_COMMA(true, Calendar.GREGORIAN),
        YEAR(true, Calendar.GREGORIAN);

        final boolean isDigits;
        final Calendar calendar;

        Field(boolean isDigits, Calendar calendar) {
            this.isDigits = isDigits;
            this.calendar = calendar;
        }
    }

    /// All patterns, in the order in which they are tried. The first match wins.
    private static final List<DatePattern> ALL = all();

    private static List<DatePattern> all() {
        var all = new CheckedList<DatePattern>();
        letters(all, "A.D.", Field.AD_DOTTED, "B.C.", Field.AD_DOTTED);
        letters(all, "A.M.", Field.AM_DOTTED, "P.M.", Field.AM_DOTTED);
        letters(all, "AD", Field.AD, "BC", Field.AD);
        letters(all, "AM", Field.AM, "PM", Field.AM);
        letters(all, "DAY", Field.DAY_NAME, "DY", Field.SHORT_DAY_NAME);
        letters(all, "MONTH", Field.MONTH_NAME, "MON", Field.SHORT_MONTH_NAME);
        letters(all, "RM", Field.ROMAN_MONTH, "TZH", Field.ZONE_HOUR);
        letters(all, "TZM", Field.ZONE_MINUTE, "TZ", Field.ZONE);
        digits(all, "CC", Field.CENTURY);
        digits(all, "DDD", Field.DAY_OF_YEAR);
        digits(all, "DD", Field.DAY);
        digits(all, "D", Field.DAY_OF_WEEK);
        for (int i = 1; i <= 6; i++) {
            digits(all, "FF" + i, Field.FRACTION);
        }
        digits(all, "FX", Field.FIXED);
        digits(all, "HH24", Field.HOUR24);
        digits(all, "HH12", Field.HOUR12);
        digits(all, "HH", Field.HOUR12);
        digits(all, "IDDD", Field.ISO_DAY_OF_YEAR);
        digits(all, "ID", Field.ISO_DAY_OF_WEEK);
        digits(all, "IW", Field.ISO_WEEK);
        for (var years : new String[] {"IYYY", "IYY", "IY", "I"}) {
            digits(all, years, Field.ISO_YEAR);
        }
        digits(all, "J", Field.JULIAN);
        digits(all, "MI", Field.MINUTE);
        digits(all, "MM", Field.MONTH);
        digits(all, "MS", Field.MILLISECOND);
        digits(all, "OF", Field.OFFSET);
        digits(all, "Q", Field.QUARTER);
        digits(all, "SSSSS", Field.SECOND_OF_DAY);
        digits(all, "SSSS", Field.SECOND_OF_DAY);
        digits(all, "SS", Field.SECOND);
        digits(all, "US", Field.MICROSECOND);
        digits(all, "WW", Field.WEEK_OF_YEAR);
        digits(all, "W", Field.WEEK_OF_MONTH);
        digits(all, "Y,YYY", Field.YEAR_WITH_COMMA);
        for (var years : new String[] {"YYYY", "YYY", "YY", "Y"}) {
            digits(all, years, Field.YEAR);
        }
        return List.copyOf(all);
    }

    private static void letters(
            List<DatePattern> all, String first, Field field, String second, Field other) {
        add(all, first, field);
        add(all, second, other);
    }

    private static void add(List<DatePattern> all, String text, Field field) {
        digits(all, text, field);
        boolean isName =
                field == Field.DAY_NAME
                        || field == Field.SHORT_DAY_NAME
                        || field == Field.MONTH_NAME
                        || field == Field.SHORT_MONTH_NAME;
        if (isName) {
            var capital = text.charAt(0) + lower(text.substring(1));
            all.add(new DatePattern(capital, field, Case.CAPITAL));
        }
    }

    private static void digits(List<DatePattern> all, String text, Field field) {
        all.add(new DatePattern(text, field, Case.UPPER));
        all.add(new DatePattern(lower(text), field, Case.LOWER));
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    static @Nullable DatePattern at(String template, int index) {
        for (var pattern : ALL) {
            if (template.startsWith(pattern.text, index)) {
                return pattern;
            }
        }
        return null;
    }
}
