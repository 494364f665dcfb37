package dev.mainstay.server.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.regex.Pattern;

/// Parses and formats numbers, sizes and durations. The units are PostgreSQL's, so `MB` is `MiB`.
/// Invalid text is parsed as a negative value, which no setting allows.
final class ConfigUnits {

    private static final String[] BINARY = {"B", "KiB", "MiB", "GiB", "TiB"};

    /// Has no leading zero, with which PostgreSQL would read the number as octal.
    private static final Pattern AMOUNT =
            Pattern.compile("\\s*((?:0|[1-9]\\d*)(?:\\.\\d+)?)\\h*([a-zA-Z]*)\\s*");

    private static final Map<String, Long> BYTES =
            Map.of(
                    "B", 1L, "kB", 1L << 10, "KiB", 1L << 10, "MB", 1L << 20, "MiB", 1L << 20, "GB",
                    1L << 30, "GiB", 1L << 30, "TB", 1L << 40, "TiB", 1L << 40);

    private static final Map<String, Long> MICROS =
            Map.of(
                    "us", 1L,
                    "ms", 1_000L,
                    "s", 1_000_000L,
                    "m", 60_000_000L,
                    "min", 60_000_000L,
                    "h", 3_600_000_000L,
                    "d", 86_400_000_000L);

    private ConfigUnits() {}

    static long parseWhole(String text) {
        return text.contains(".") ? -1 : parse(text, Map.of("", 1L));
    }

    static long parseBytes(String text) {
        return parse(text, BYTES);
    }

    static Duration parseTime(String text) {
        return Duration.of(parse(text, MICROS), ChronoUnit.MICROS);
    }

    /// Only 0 needs no unit: for any other number, the unit would be a guess.
    private static long parse(String text, Map<String, Long> units) {
        var amount = AMOUNT.matcher(text);
        var unit = amount.matches() ? units.get(amount.group(2)) : null;
        if (unit == null) {
            return text.strip().equals("0") ? 0 : -1;
        }
        var value = new BigDecimal(amount.group(1)).multiply(BigDecimal.valueOf(unit));
        return value.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue();
    }

    static String bytes(long bytes) {
        int unit = 0;
        long rest = bytes;
        while (rest >= 1024 && rest % 1024 == 0 && unit < BINARY.length - 1) {
            rest /= 1024;
            unit++;
        }
        return rest + " " + BINARY[unit];
    }

    static String time(Duration time) {
        long millis = time.toMillis();
        if (millis == 0 || millis % 1000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1000;
        if (seconds % 86_400 == 0) {
            return seconds / 86_400 + "d";
        }
        return seconds % 3_600 == 0 ? seconds / 3_600 + "h" : seconds + "s";
    }
}
