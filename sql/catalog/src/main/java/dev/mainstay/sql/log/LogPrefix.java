package dev.mainstay.sql.log;

import dev.mainstay.sql.type.Zone;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The values of the escapes of `log_line_prefix` for one entry.
///
/// @param processId 0 before a session exists, and for the node's own work
/// @param host null for the node's own work
/// @param transaction the transaction's id, or 0 if it has none yet
/// @param lineNumbers returns the number of the next line
public record LogPrefix(
        int processId,
        String user,
        String database,
        String application,
        @Nullable String host,
        int port,
        String backendType,
        Instant start,
        String commandTag,
        long transaction,
        long queryId,
        LongSupplier lineNumbers) {

    private static final Pattern ESCAPE = Pattern.compile("%(-?\\d{1,3})?(.?)");
    private static final DateTimeFormatter SECONDS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss ", Locale.ROOT);
    private static final DateTimeFormatter MILLIS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS ", Locale.ROOT);

    /// Returns the values for a client that has no session, or for the node's own work.
    public static LogPrefix withoutSession(
            String backendType, String user, String database, @Nullable String host, int port) {
        return new LogPrefix(
                0, user, database, "", host, port, backendType, Instant.now(), "", 0, 0, () -> 1);
    }

    /// Expands the escapes of a prefix. As in PostgreSQL, an unknown escape prints nothing.
    String expand(String prefix, Instant now, Zone zone, String sqlState) {
        var text = new StringBuilder();
        var escapes = ESCAPE.matcher(prefix);
        int done = 0;
        while (escapes.find()) {
            text.append(prefix, done, escapes.start());
            done = escapes.end();
            if (escapes.group(2).equals("q") && host == null) {
                return text.toString();
            }
            var value = value(escapes.group(2), now, zone, sqlState);
            int width = escapes.group(1) == null ? 0 : Integer.parseInt(escapes.group(1));
            var padding = " ".repeat(Math.max(0, Math.abs(width) - value.length()));
            text.append(width < 0 ? value + padding : padding + value);
        }
        return text.append(prefix, done, prefix.length()).toString();
    }

    private String value(String escape, Instant now, Zone zone, String sqlState) {
        return switch (escape) {
            case "a" -> orUnknown(application);
            case "u" -> orUnknown(user);
            case "d" -> orUnknown(database);
            case "r" -> host == null ? "" : host + "(" + port + ")";
            case "h" -> host == null ? "" : host;
            case "b" -> backendType;
            case "p" -> Integer.toString(processId);
            case "t" -> time(SECONDS, now, zone);
            case "m" -> time(MILLIS, now, zone);
            case "n" -> String.format(Locale.ROOT, "%.3f", now.toEpochMilli() / 1e3);
            case "s" -> time(SECONDS, start, zone);
            case "i" -> commandTag;
            case "e" -> sqlState;
            case "c" -> "%x.%x".formatted(start.getEpochSecond(), processId);
            case "l" -> Long.toString(lineNumbers.getAsLong());
            case "v" -> processId == 0 ? "" : processId + "/0";
            case "x" -> Long.toString(transaction);
            case "Q" -> Long.toString(queryId);
            case "%" -> "%";
            default -> "";
        };
    }

    private String orUnknown(String name) {
        return name.isEmpty() && host != null ? "[unknown]" : name;
    }

    private static String time(DateTimeFormatter format, Instant time, Zone zone) {
        var span = zone.at(time.getEpochSecond());
        return format.format(time.plusSeconds(span.offset()).atOffset(ZoneOffset.UTC))
                + span.abbreviation();
    }
}
