package dev.mainstay.server.admin.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The query parameters of a health check.
///
/// @param lag the bytes that the node may be behind; empty for no limit
/// @param replicationState the required state; "" for any
/// @param hasTags whether user-defined tags are required, which nodes never have
record HealthQuery(OptionalLong lag, String replicationState, boolean hasTags) {

    static final HealthQuery NONE = new HealthQuery(OptionalLong.empty(), "", false);

    private static final Pattern SIZE =
            Pattern.compile("(\\d{1,15}) ?(B|kB|MB|GB|TB)?", Pattern.CASE_INSENSITIVE);

    /// Parses a query string; empty if a value is invalid.
    static Optional<HealthQuery> parse(@Nullable String raw) {
        var values = values(raw == null ? "" : raw);
        var lag = values.get("lag");
        boolean hasTags = values.keySet().stream().anyMatch(key -> key.startsWith("tag_"));
        var state = values.getOrDefault("replication_state", "");
        if (lag == null) {
            return Optional.of(new HealthQuery(OptionalLong.empty(), state, hasTags));
        }
        var bytes = bytes(lag);
        return bytes.isEmpty()
                ? Optional.empty()
                : Optional.of(new HealthQuery(bytes, state, hasTags));
    }

    private static Map<String, String> values(String raw) {
        var values = new HashMap<String, String>();
        for (var pair : raw.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                values.put(decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
            }
        }
        return values;
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return text;
        }
    }

    /// Parses a size with PostgreSQL's units, such as `16MB`.
    private static OptionalLong bytes(String text) {
        var size = SIZE.matcher(text);
        if (!size.matches()) {
            return OptionalLong.empty();
        }
        long number = Long.parseLong(size.group(1));
        var unit = size.group(2);
        int power = unit == null ? 0 : "bkmgt".indexOf(Character.toLowerCase(unit.charAt(0)));
        double bytes = number * Math.pow(1024, power);
        return OptionalLong.of((long) Math.min(bytes, Long.MAX_VALUE));
    }
}
