package dev.mainstay.client;

import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.HexFormat;
import java.util.UUID;
import java.util.regex.Pattern;

/// Parses values from the nodes' text format, which uses ISO dates.
final class SqlValues {

    private static final String BEFORE_CHRIST = " BC";
    private static final Pattern ISO_DATE = Pattern.compile("\\d{4,}-|-?infinity");

    private SqlValues() {}

    /// @param type as `format_type` names it
    static Object read(String type, String text) {
        checkFormat(type, text);
        return switch (type) {
            case "boolean" -> text.equals("t");
            case "smallint", "integer" -> Integer.valueOf(text);
            case "bigint" -> Long.valueOf(text);
            case "real" -> Float.valueOf(text);
            case "double precision" -> Double.valueOf(text);
            case "numeric" -> isFinite(text) ? new BigDecimal(text) : Double.valueOf(text);
            case "bytea" -> HexFormat.of().parseHex(text, 2, text.length());
            case "uuid" -> UUID.fromString(text);
            case "date" -> date(text);
            case "time without time zone" -> time(text);
            case "timestamp without time zone" -> timestamp(text);
            case "timestamp with time zone" -> timestampWithZone(text);
            default -> text;
        };
    }

    /// A statement can choose another format, which could be misread as another value.
    private static void checkFormat(String type, String text) {
        boolean isKnown =
                switch (type) {
                    case "bytea" -> text.startsWith("\\x");
                    case "date", "timestamp without time zone", "timestamp with time zone" ->
                            ISO_DATE.matcher(text).lookingAt();
                    default -> true;
                };
        if (!isKnown) {
            throw new IllegalStateException(
                    "a "
                            + type
                            + " can be read only as text after a change of DateStyle or"
                            + " bytea_output");
        }
    }

    /// Returns false for `NaN` and the infinities.
    private static boolean isFinite(String number) {
        return Character.isDigit(number.charAt(number.length() - 1));
    }

    private static LocalDate date(String text) {
        if (text.endsWith("infinity")) {
            return text.startsWith("-") ? LocalDate.MIN : LocalDate.MAX;
        }
        boolean isBefore = text.endsWith(BEFORE_CHRIST);
        int year = text.indexOf('-');
        int number = Integer.parseInt(text.substring(0, year));
        return LocalDate.of(
                isBefore ? 1 - number : number,
                Integer.parseInt(text.substring(year + 1, year + 3)),
                Integer.parseInt(text.substring(year + 4, year + 6)));
    }

    /// SQL allows 24:00, but `LocalTime` does not.
    private static LocalTime time(String text) {
        return text.startsWith("24") ? LocalTime.MAX : LocalTime.parse(text);
    }

    private static LocalDateTime timestamp(String text) {
        if (text.endsWith("infinity")) {
            return text.startsWith("-") ? LocalDateTime.MIN : LocalDateTime.MAX;
        }
        int space = text.indexOf(' ');
        int end = text.endsWith(BEFORE_CHRIST) ? text.length() - 3 : text.length();
        return LocalDateTime.of(date(text), LocalTime.parse(text.substring(space + 1, end)));
    }

    private static OffsetDateTime timestampWithZone(String text) {
        if (text.endsWith("infinity")) {
            return text.startsWith("-") ? OffsetDateTime.MIN : OffsetDateTime.MAX;
        }
        int sign = Math.max(text.lastIndexOf('+'), text.lastIndexOf('-'));
        int end = text.length() - (text.endsWith(BEFORE_CHRIST) ? BEFORE_CHRIST.length() : 0);
        return timestamp(text.substring(0, sign) + text.substring(end))
                .atOffset(ZoneOffset.of(text.substring(sign, end)))
                .withOffsetSameInstant(ZoneOffset.UTC);
    }
}
