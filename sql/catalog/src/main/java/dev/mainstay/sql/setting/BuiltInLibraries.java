package dev.mainstay.sql.setting;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.seed.Seed;
import java.util.Set;

/// The libraries of PostgreSQL that Mainstay has built in. They are always loaded, and no other
/// library can be.
public final class BuiltInLibraries {

    /// The prefixes of these libraries' settings. No custom setting may have one.
    static final Set<String> PREFIXES =
            Set.of("auto_explain", "hnsw", "ivfflat", "pg_stat_statements", "pg_trgm", "plpgsql");

    private BuiltInLibraries() {}

    public static boolean contains(String library) {
        var name = library.replace("$libdir/", "").replaceFirst("\\.so$", "");
        return name.matches("auto_explain|earthdistance|plpgsql|tablefunc")
                || Seed.of("pg_available_extensions").rows().stream()
                        .anyMatch(row -> row.text("name").equals(name));
    }

    /// Returns a list of libraries, and throws 0A000 if one is not built in.
    static String checkAll(String list) {
        for (var written : list.split(",", -1)) {
            var library = written.replace("\"", "").strip();
            if (!library.isEmpty() && !contains(library)) {
                throw SqlErrors.notSupported("library \"" + library + "\" is not supported");
            }
        }
        return list;
    }
}
