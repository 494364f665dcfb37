package dev.mainstay.sql.setting;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The settings that planning may read although its plan is cached. A plan that has read any other
/// setting by name serves only its own statement.
public final class PlanSettings {

    private PlanSettings() {}

    /// Returns whether the caches tell plans apart by a setting. A plan's choice of policies covers
    /// `row_security`, and its search path `quote_all_identifiers`.
    public static boolean isTracked(String name) {
        return isInKey(name) || name.equals("row_security") || name.equals("quote_all_identifiers");
    }

    private static boolean isInKey(String name) {
        return name.startsWith("enable_")
                || name.endsWith("_cost")
                || name.equals("constraint_exclusion")
                || name.equals("cursor_tuple_fraction");
    }

    /// Returns the planner's settings as a part of a cache key. Later layers override earlier ones.
    static String key(List<Map<String, String>> layers) {
        var values = new TreeMap<String, String>();
        for (var layer : layers) {
            layer.forEach((name, value) -> {
                if (isInKey(name)) {
                    values.put(name, value);
                }
            });
        }
        return values.toString();
    }
}
