package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.error.CheckedList;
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
                            Extension.FIRST_OID,
                            "uuid-ossp",
                            "1.1",
                            "generate universally unique identifiers (UUIDs)"),
                    new Available(
                            Extension.FIRST_OID + 1, "pgcrypto", "1.3", "cryptographic functions"),
                    new Available(
                            BuiltInObjects.STATEMENT_STATISTICS,
                            "pg_stat_statements",
                            "1.10",
                            "track execution statistics of all SQL statements executed"));

    /// What Mainstay adds to PostgreSQL's catalog, told as an extension so that dumps leave it out.
    public static final Extension OWN =
            new Extension(13_310, "mainstay", BuiltInObjects.HA, BuiltInObjects.SUPERUSER, "1.0");

    /// The extensions that are there from the start, and cannot be dropped.
    public static final List<Extension> PREINSTALLED =
            List.of(
                    new Extension(
                            13_559,
                            "plpgsql",
                            BuiltInObjects.PG_CATALOG,
                            BuiltInObjects.SUPERUSER,
                            "1.0"),
                    OWN);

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

    /// All that `pg_available_extensions` lists, the preinstalled ones included.
    public static List<Available> all() {
        var all = new CheckedList<>(ALL);
        for (var extension : PREINSTALLED) {
            var comment =
                    extension.equals(OWN)
                            ? "the cluster, in the schema ha"
                            : "PL/pgSQL procedural language";
            all.add(new Available(extension.oid(), extension.name(), extension.version(), comment));
        }
        return all;
    }

    /// All that `pg_extension` lists.
    public static List<Extension> installed(CatalogView catalog) {
        var installed = new CheckedList<>(PREINSTALLED);
        for (var available : ALL) {
            var extension = catalog.extension(available.oid());
            if (extension != null) {
                installed.add(extension);
            }
        }
        return installed;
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
