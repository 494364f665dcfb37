package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.type.Oids;

/// `pg_statistic_ext`.
final class ExtendedStatisticsRows {
    private static final int TABLE = 2;

    private ExtendedStatisticsRows() {}

    static void read(SystemScan request) {
        var table = request.oid(TABLE);
        var catalog = request.catalog();
        for (var object :
                table == null
                        ? ExtendedStatistics.all(catalog)
                        : ExtendedStatistics.of(catalog, table)) {
            boolean hasExpressions = !object.expressions().isEmpty();
            var kinds = (object.kinds() + (hasExpressions ? "e" : "")).chars().boxed().toList();
            request.add(
                    new SystemRowBuilder(10)
                            .oid(object.oid())
                            .oid(object.table())
                            .text(object.name())
                            .oid(object.namespace())
                            .oid(object.owner())
                            .int4(object.target())
                            .int2Vector(object.columns())
                            .value(
                                    SystemRowBuilder.array(
                                            Oids.INTERNAL_CHAR,
                                            kinds,
                                            kind -> Character.toString(kind)))
                            .text(hasExpressions ? String.join(", ", object.expressions()) : null)
                            .value(object.target() < 0 ? null : object.target()));
        }
    }
}
