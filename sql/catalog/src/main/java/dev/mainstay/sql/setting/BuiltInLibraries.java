package dev.mainstay.sql.setting;

import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;

/// The libraries of PostgreSQL that Mainstay has built in, so that asking to load them is harmless.
public final class BuiltInLibraries {

    private static final Set<String> NAMES =
            Set.of("auto_explain", "pg_stat_statements", "plpgsql");

    private BuiltInLibraries() {}

    public static boolean contains(String library) {
        return NAMES.contains(library.replace("$libdir/", ""));
    }

    /// Returns a list of libraries without those that are not built in, and warns of each of them.
    static String retain(String list, Consumer<String> warn) {
        var kept = new StringJoiner(",");
        for (var written : list.split(",", -1)) {
            var library = written.replace("\"", "").strip();
            if (contains(library)) {
                kept.add(written);
            } else if (!library.isEmpty()) {
                warn.accept("library \"" + library + "\" is not loaded: Mainstay does not have it");
            }
        }
        return kept.toString().strip();
    }
}
