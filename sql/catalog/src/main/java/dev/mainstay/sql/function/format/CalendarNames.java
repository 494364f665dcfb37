package dev.mainstay.sql.function.format;

import dev.mainstay.sql.error.SqlErrors;
import java.util.Locale;

/// Names of months and days, and Roman numbers.
final class CalendarNames {

    static final String[] DAYS = {
        "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday"
    };
    static final String[] SHORT_DAYS = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
    static final String[] MONTHS = {
        "January",
        "February",
        "March",
        "April",
        "May",
        "June",
        "July",
        "August",
        "September",
        "October",
        "November",
        "December"
    };
    static final String[] SHORT_MONTHS = {
        "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"
    };

    /// Ordered from December to January, so that no numeral matches as the prefix of a longer one.
    static final String[] ROMAN_MONTHS = {
        "XII", "XI", "X", "IX", "VIII", "VII", "VI", "V", "IV", "III", "II", "I"
    };

    private static final String[] ROMAN = {
        "M", "CM", "D", "CD", "C", "XC", "L", "XL", "X", "IX", "V", "IV", "I"
    };
    private static final int[] ROMAN_VALUES = {
        1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1
    };
    private static final int ROMAN_MAX = 3999;
    private static final int ROMAN_WIDTH = 15;

    private CalendarNames() {}

    static String cased(String name, DatePattern.Case letters) {
        return switch (letters) {
            case UPPER -> name.toUpperCase(Locale.ROOT);
            case CAPITAL -> name;
            case LOWER -> name.toLowerCase(Locale.ROOT);
        };
    }

    /// Returns the English ordinal suffix of a number.
    static String ordinal(CharSequence number) {
        int length = number.length();
        if (length == 0 || number.charAt(length - 1) < '0' || number.charAt(length - 1) > '9') {
            throw SqlErrors.invalidText("\"" + number + "\" is not a number");
        }
        boolean isTeen = length > 1 && number.charAt(length - 2) == '1';
        return switch (isTeen ? '0' : number.charAt(length - 1)) {
            case '1' -> "st";
            case '2' -> "nd";
            case '3' -> "rd";
            default -> "th";
        };
    }

    static String roman(int number) {
        if (number > ROMAN_MAX || number < 1) {
            return "#".repeat(ROMAN_WIDTH);
        }
        var out = new StringBuilder();
        int rest = number;
        for (int i = 0; i < ROMAN.length; i++) {
            while (rest >= ROMAN_VALUES[i]) {
                out.append(ROMAN[i]);
                rest -= ROMAN_VALUES[i];
            }
        }
        return out.toString();
    }
}
