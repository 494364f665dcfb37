package dev.mainstay.server.cluster;

import dev.mainstay.sql.log.HarmlessSettings;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.Cluster.LeaderChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An event with the state that it led to, from which the next leader finds out what has changed
/// since. Stored as lines of `name=value`; unknown names are ignored.
///
/// @param voters from each member's full id to its name in SQL
/// @param settings what ALTER SYSTEM, ALTER DATABASE and ALTER ROLE ALL have set. Of a value that
///   may be secret, only a hash is kept, which shows that it has changed
record LoggedEvent(Event event, Map<String, String> voters, Map<String, String> settings) {

    private static final String VOTER = "voter.";
    private static final String SETTING = "setting.";
    private static final String HASHED = "hash ";

    /// A setting's name in a description, before its old or new value.
    private static final Pattern BEFORE_VALUE =
            Pattern.compile("(\\S++)(?: is reset(?= \\(was )|(?= = ))");

    LoggedEvent {
        settings = withoutSecrets(settings);
    }

    private static Map<String, String> withoutSecrets(Map<String, String> settings) {
        var kept = new TreeMap<>(settings);
        kept.replaceAll((name, value) -> {
            var line = value.replaceAll("[\r\n]", " ");
            return isHarmless(name) || line.matches(HASHED + "\\p{XDigit}{8}")
                    ? line
                    : HASHED + HexFormat.of().toHexDigits(line.hashCode());
        });
        return kept;
    }

    /// @param name a setting's name, after the words that say for whom it is set
    private static boolean isHarmless(String name) {
        return HarmlessSettings.contains(name.substring(name.lastIndexOf(' ') + 1));
    }

    byte[] encode() {
        var lines = new StringBuilder();
        line(lines, "at", event.micros());
        line(lines, "event", event.kind().label());
        line(lines, "member", event.member());
        line(lines, "term", event.term());
        line(lines, "detail", event.detail());
        var change = event.change();
        if (change != null) {
            line(lines, "previous", change.previous());
            line(lines, "reason", change.reason());
            line(lines, "heard", change.heardMicros());
            line(lines, "detected", change.detectedMicros());
            line(lines, "committed", change.committedMicros());
            line(lines, "lsn", change.lsn());
        }
        voters.forEach((id, name) -> line(lines, VOTER + id, name));
        settings.forEach((name, value) -> line(lines, SETTING + name, value));
        return lines.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static void line(StringBuilder to, String name, Object value) {
        to.append(name).append('=').append(value.toString().replace('\n', ' ')).append('\n');
    }

    /// Describes how the current settings differ from this event's; null if they are equal.
    @Nullable String changed(Map<String, String> current) {
        var now = withoutSecrets(current);
        var words = new ArrayList<String>();
        now.forEach((name, value) -> {
            var before = settings.get(name);
            if (!value.equals(before)) {
                words.add(name + (isHarmless(name) ? " = " + value : " is set") + was(name));
            }
        });
        settings.keySet().stream()
                .filter(name -> !now.containsKey(name))
                .forEach(name -> words.add(name + " is reset" + was(name)));
        return words.isEmpty() ? null : String.join(", ", words);
    }

    private String was(String name) {
        return settings.containsKey(name) && isHarmless(name)
                ? " (was " + settings.get(name) + ")"
                : "";
    }

    /// Returns a description up to its first value that may be secret. Releases up to 0.5 have
    /// stored such values.
    private static String shown(String description) {
        for (var setting = BEFORE_VALUE.matcher(description); setting.find(); ) {
            if (!isHarmless(setting.group(1))) {
                return description.substring(0, setting.end()) + " ...";
            }
        }
        return description;
    }

    static LoggedEvent decode(byte[] stored) {
        var lines = new HashMap<String, String>();
        var voters = new TreeMap<String, String>();
        var settings = new TreeMap<String, String>();
        new String(stored, StandardCharsets.UTF_8)
                .lines()
                .forEach(line -> {
                    int equals = line.indexOf('=');
                    var name = line.substring(0, Math.max(0, equals));
                    var value = line.substring(equals + 1);
                    if (name.startsWith(VOTER)) {
                        voters.put(name.substring(VOTER.length()), value);
                    } else if (name.startsWith(SETTING)) {
                        settings.put(name.substring(SETTING.length()), value);
                    } else {
                        lines.put(name, value);
                    }
                });
        var kind = Kind.valueOf(lines.getOrDefault("event", "OTHER").toUpperCase(Locale.ROOT));
        var detail = lines.getOrDefault("detail", "");
        var event =
                new Event(
                        number(lines, "at"),
                        kind,
                        lines.getOrDefault("member", ""),
                        number(lines, "term"),
                        kind == Kind.SETTING ? shown(detail) : detail,
                        change(lines));
        return new LoggedEvent(event, voters, settings);
    }

    private static @Nullable LeaderChange change(Map<String, String> lines) {
        var reason = lines.get("reason");
        return reason == null
                ? null
                : new LeaderChange(
                        lines.getOrDefault("previous", ""),
                        reason,
                        number(lines, "heard"),
                        number(lines, "detected"),
                        number(lines, "committed"),
                        number(lines, "lsn"));
    }

    private static long number(Map<String, String> lines, String name) {
        return Long.parseLong(lines.getOrDefault(name, "0"));
    }
}
