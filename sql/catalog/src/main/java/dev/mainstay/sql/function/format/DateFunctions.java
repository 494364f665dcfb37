package dev.mainstay.sql.function.format;

import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.time.Timestamps;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `to_char` of timestamps and intervals, `to_date` and `to_timestamp`.
final class DateFunctions {

    private DateFunctions() {}

    static void register(Builtins builtins) {
        builtins.two("timestamp_to_char", (_, a, b) -> timestamp(int8(a), text(b)))
                .two("timestamptz_to_char", (call, a, b) -> timestampTz(call, int8(a), text(b)))
                .two(
                        "interval_to_char",
                        (_, a, b) -> {
                            var value = (Interval) Objects.requireNonNull(a);
                            return text(b).isEmpty() || !value.isFinite()
                                    ? null
                                    : DateFormatter.interval(value, text(b));
                        })
                .two(
                        "to_timestamp",
                        (call, a, b) ->
                                DateScanner.timestamp(
                                        text(a), text(b), call.env().formats().timeZone()))
                .two("to_date", (_, a, b) -> DateScanner.date(text(a), text(b)));
    }

    private static @Nullable String timestamp(long timestamp, String template) {
        return template.isEmpty() || !Timestamps.isFinite(timestamp)
                ? null
                : DateFormatter.timestamp(timestamp, 0, "", template);
    }

    private static @Nullable String timestampTz(CallSite call, long timestamp, String template) {
        if (template.isEmpty() || !Timestamps.isFinite(timestamp)) {
            return null;
        }
        var span = Timestamps.span(call.env().formats().timeZone(), timestamp);
        return DateFormatter.timestamp(
                timestamp + span.offset() * Timestamps.SECOND,
                span.offset(),
                span.abbreviation(),
                template);
    }
}
