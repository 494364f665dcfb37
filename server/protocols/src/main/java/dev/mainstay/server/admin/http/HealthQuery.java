package dev.mainstay.server.admin.http;

import dev.mainstay.sql.setting.SettingUnits;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The query parameters of a health check.
///
/// @param lag the bytes that the node may be behind; empty for no limit
/// @param replicationState the required state; "" for any
/// @param hasTags whether user-defined tags are required, which nodes never have
record HealthQuery(OptionalLong lag, String replicationState, boolean hasTags) {

    static final HealthQuery NONE = new HealthQuery(OptionalLong.empty(), "", false);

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

    /// Parses a size with PostgreSQL's units in any case, such as `16MB`.
    private static OptionalLong bytes(String text) {
        try {
            var size = text.toUpperCase(Locale.ROOT).replace("KB", "kB");
            double bytes = SettingUnits.parse(size, "B", false);
            return bytes >= 0 ? OptionalLong.of((long) bytes) : OptionalLong.empty();
        } catch (NumberFormatException _) {
            return OptionalLong.empty();
        }
    }
}
