package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.PredefinedCollations;

/// The rows of `pg_collation`.
final class CollationRows {

    private static final int OID_COLUMN = 1;

    private CollationRows() {}

    static void read(SystemScan request) {
        if (request.pins().get(OID_COLUMN) instanceof Long oid) {
            var found = CollationCatalog.of(request.catalog()).find(oid.intValue());
            if (found != null) {
                add(request, found);
            }
            return;
        }
        PredefinedCollations.all().forEach(collation -> add(request, collation));
        CollationCatalog.of(request.catalog())
                .userDefined()
                .forEach(collation -> add(request, collation));
    }

    private static void add(SystemScan request, Collation collation) {
        var catalog = request.catalog();
        boolean isLibc = collation.provider() == Collation.LIBC;
        var locale = isLibc || collation.oid() == Collation.DEFAULT ? null : collation.locale();
        request.add(
                new SystemRowBuilder(12)
                        .oid(collation.oid())
                        .text(collation.name())
                        .oid(collation.namespace())
                        .oid(collation.owner())
                        .letter(collation.provider())
                        .flag(collation.isDeterministic())
                        .int4(collation.encoding())
                        .value(isLibc ? collation.locale() : null)
                        .value(
                                isLibc
                                        ? catalog.ctypeIn(catalog.databaseOid(), collation.ctype())
                                        : null)
                        .value(locale)
                        .value(collation.version())
                        .value(locale));
    }
}
