package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;

/// `pg_statistic_ext`.
final class ExtendedStatisticsRows {
    private static final int TABLE = 2;

    private ExtendedStatisticsRows() {}

    /// Returns `stxkind`.
    static PgArray kinds(ExtendedStatistics object) {
        var letters = object.kinds() + (object.expressions().isEmpty() ? "" : "e");
        return SystemRowBuilder.array(
                Oids.INTERNAL_CHAR,
                letters.chars().boxed().toList(),
                kind -> Character.toString(kind));
    }

    static void read(SystemScan request) {
        var table = request.oid(TABLE);
        var catalog = request.catalog();
        for (var object :
                table == null
                        ? ExtendedStatistics.all(catalog)
                        : ExtendedStatistics.of(catalog, table)) {
            boolean hasExpressions = !object.expressions().isEmpty();

            request.add(
                    new SystemRowBuilder(10)
                            .oid(object.oid())
                            .oid(object.table())
                            .text(object.name())
                            .oid(object.namespace())
                            .oid(object.owner())
                            .int4(object.target())
                            .int2Vector(object.columns())
                            .value(kinds(object))
                            .text(hasExpressions ? String.join(", ", object.expressions()) : null)
                            .value(object.target() < 0 ? null : object.target()));
        }
    }
}
