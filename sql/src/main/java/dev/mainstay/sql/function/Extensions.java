package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltIn;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.seed.Seed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The extensions that CREATE EXTENSION knows. Their functions are built in, and can be called once
/// the extension is there, in its schema.
public final class Extensions {

    /// @param oid of the extension, the same in all databases
    public record Available(int oid, String name, String version, String comment) {}

    private static final List<Available> ALL =
            List.of(
                    new Available(
                            13_590,
                            "uuid-ossp",
                            "1.1",
                            "generate universally unique identifiers (UUIDs)"),
                    new Available(13_591, "pgcrypto", "1.3", "cryptographic functions"),
                    new Available(
                            BuiltIn.STATEMENT_STATISTICS,
                            "pg_stat_statements",
                            "1.10",
                            "track execution statistics of all SQL statements executed"));

    private static final Map<Integer, Available> BY_FUNCTION = new HashMap<>();

    static {
        for (var row : Seed.of("extension_proc").rows()) {
            var extension = named(row.text("extension"));
            if (extension != null) {
                BY_FUNCTION.put(row.oid("oid"), extension);
            }
        }
    }

    private Extensions() {}

    public static List<Available> all() {
        return ALL;
    }

    public static @Nullable Available named(String name) {
        for (var extension : ALL) {
            if (extension.name().equals(name)) {
                return extension;
            }
        }
        return null;
    }

    /// The extension that brings a function; null for all others.
    public static @Nullable Available of(int function) {
        return BY_FUNCTION.get(function);
    }

    /// The schema in which a function can be found, 0 if its extension is not installed.
    public static int namespace(Procedure procedure, CatalogView catalog) {
        var available = of(procedure.oid());
        if (available == null) {
            return procedure.namespace();
        }
        var installed = catalog.extension(available.oid());
        return installed == null ? 0 : installed.namespace();
    }

    /// What an extension brings.
    public static List<Integer> functions(int extension) {
        return BY_FUNCTION.entrySet().stream()
                .filter(entry -> entry.getValue().oid() == extension)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
