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

/// The extensions that CREATE EXTENSION can install. Their functions are built in, and become
/// visible in the extension's schema once it is installed.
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

    /// Mainstay's additions to PostgreSQL's catalog. They are presented as an extension so that
    /// `pg_dump` leaves them out.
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

    /// Returns the rows of `pg_available_extensions`, including the preinstalled extensions.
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

    /// Returns the rows of `pg_extension`.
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

    /// Returns the extension that a function belongs to, or null.
    public static @Nullable Available of(int function) {
        return BY_FUNCTION.get(function);
    }

    /// Returns the oid of a function's schema, or 0 if the function's extension is not installed.
    public static int namespace(Procedure procedure, CatalogView catalog) {
        var available = of(procedure.oid());
        if (available == null) {
            return procedure.namespace();
        }
        var installed = catalog.extension(available.oid());
        return installed == null ? 0 : installed.namespace();
    }

    /// Returns the oids of an extension's functions.
    public static List<Integer> functions(int extension) {
        return BY_FUNCTION.entrySet().stream()
                .filter(entry -> entry.getValue().oid() == extension)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
