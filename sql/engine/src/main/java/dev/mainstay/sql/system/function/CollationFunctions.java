package dev.mainstay.sql.system.function;

import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.StrictArguments;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import org.jspecify.annotations.Nullable;

/// The functions that describe collations.
final class CollationFunctions {

    private CollationFunctions() {}

    static void register(Builtins builtins) {
        builtins.one("pg_collation_for", (call, _) -> collationFor(call))
                .one(
                        "pg_collation_is_visible",
                        (call, a) -> {
                            var collations = CollationCatalog.of(call.env().catalog());
                            var found = collations.find(oid(a));
                            return found == null ? null : collations.isVisible(found);
                        })
                .one(
                        "pg_database_collation_actual_version",
                        (call, a) -> {
                            var database = call.env().catalog().database(oid(a));
                            if (database == null) {
                                throw SqlErrors.undefinedObject(
                                        "database with OID " + a + " does not exist");
                            }
                            return database.refreshed().collatorVersion();
                        })
                .one(
                        "pg_collation_actual_version",
                        (call, a) -> {
                            var collations = CollationCatalog.of(call.env().catalog());
                            return oid(a) == Collation.DEFAULT
                                    ? null
                                    : collations.get(oid(a)).refreshed().version();
                        });
    }

    private static int oid(@Nullable Object value) {
        return (int) StrictArguments.int8(value);
    }

    private static @Nullable Object collationFor(CallSite call) {
        var catalog = call.env().catalog();
        var type = call.argumentType(0);
        if (type.oid() != Oids.UNKNOWN && CollationCatalog.of(catalog).ofType(type.oid()) == 0) {
            throw ObjectErrors.notCollatable(TypeNames.format(type));
        }
        return call.collation() == 0 ? null : CollationCatalog.of(catalog).name(call.collation());
    }
}
