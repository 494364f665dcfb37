package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.seed.Seed;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The built-in extensions that CREATE EXTENSION can install. Their objects are seeds, and become
/// visible in the extension's schema once it is installed.
public final class Extensions {

    /// @param oid of the extension, the same in all databases
    /// @param isTrusted whether roles other than superusers may install it
    public record Available(
            int oid, String name, String version, boolean isTrusted, String comment) {}

    private static final List<Available> ALL =
            Seed.of("pg_available_extensions").rows().stream()
                    .map(row ->
                            new Available(
                                    row.oid("oid"),
                                    row.text("name"),
                                    row.text("version"),
                                    row.isTrue("trusted"),
                                    row.text("comment")))
                    .toList();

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

    /// The versions of the extensions whose control file and script are resources of the engine.
    /// They have domains or composite types, which a seed cannot describe.
    public static final Map<String, String> BUNDLED =
            Map.of("earthdistance", "1.2", "tablefunc", "1.0");

    private Extensions() {}

    /// Returns the rows of `pg_available_extensions`, including the preinstalled extensions.
    public static List<Available> all() {
        var all = new CheckedList<>(ALL);
        for (var extension : PREINSTALLED) {
            var comment =
                    extension.equals(OWN)
                            ? "the cluster, in the schema ha"
                            : "PL/pgSQL procedural language";
            all.add(
                    new Available(
                            extension.oid(), extension.name(), extension.version(), true, comment));
        }
        return all;
    }

    /// Returns the rows of `pg_extension`.
    public static List<Extension> installed(CatalogView catalog) {
        var installed = new CheckedList<>(PREINSTALLED);
        installed.addAll(Extension.all(catalog));
        return installed;
    }

    /// Returns the installed extension with this name, or null.
    public static @Nullable Extension find(CatalogView catalog, String name) {
        return installed(catalog).stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /// Returns the version that the catalogs show. Tools choose the columns of `pg_stat_statements`
    /// by it, and these depend on the shape.
    public static String shownVersion(int oid, String stored, CatalogView catalog) {
        return catalog.hasShape18() ? versionIn18(oid, stored) : stored;
    }

    /// Returns whether a statement may call an extension's stored version so, in any shape.
    public static boolean namesVersion(String written, int oid, String stored) {
        return written.equals(stored) || written.equals(versionIn18(oid, stored));
    }

    private static String versionIn18(int oid, String stored) {
        return oid == BuiltInObjects.STATEMENT_STATISTICS ? "1.12" : stored;
    }

    public static boolean isRelocatable(Extension extension) {
        return !extension.isPinned() && !PREINSTALLED.contains(extension);
    }

    /// Returns whether a built-in extension has the name, and so hides a control file of that name.
    public static boolean isBuiltIn(String name) {
        return all().stream().anyMatch(one -> one.name().equals(name));
    }

    public static @Nullable Available named(String name) {
        for (var extension : ALL) {
            if (extension.name().equals(name)) {
                return extension;
            }
        }
        return null;
    }
}
