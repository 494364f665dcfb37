package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `pg_statistic`: what ANALYZE found, in three of PostgreSQL's five slots. `pg_stats` is a view of
/// it.
final class StatisticRows implements SystemScan.Table {

    private static final int MOST_COMMON = 1;
    private static final int HISTOGRAM = 2;
    private static final int CORRELATION = 3;

    /// The statistics of all tables need not fit into memory.
    @Override
    public Iterator<@Nullable Object[]> open(SystemScan request) {
        return request.oid(1) == null
                ? RelationGroups.stream(this, request)
                : request.collect(this).iterator();
    }

    @Override
    public void read(SystemScan request) {
        var catalog = request.catalog();

        for (var table : request.relationsWith(1)) {
            var summary = catalog.statistics(table.oid());

            var statistics =
                    summary == null
                            ? null
                            : StoredStatistics.read(
                                    summary,
                                    catalog,
                                    request.env().session().current().transaction());
            if (statistics != null) {
                add(request, table, statistics);
            }
        }
    }

    private static void add(SystemScan request, Relation table, TableStatistics statistics) {
        for (var found : statistics.columns()) {
            var column = table.column(found.attribute());

            if (request.wants(1, table.oid())
                    && isWanted(request, found)
                    && !column.isDropped()
                    && !column.isVirtual()) {
                add(request, table.oid(), column.type(), found);
            }
        }
        for (var index : table.indexes()) {
            for (var found : statistics.expressions(index.oid())) {
                if (request.wants(1, index.oid()) && found.attribute() <= index.parts().size()) {
                    add(
                            request,
                            index.oid(),
                            index.parts().get(found.attribute() - 1).type(),
                            found);
                }
            }
        }
    }

    private static boolean isWanted(SystemScan request, TableStatistics.Column column) {
        return !(request.pins().get(2) instanceof Number pin)
                || pin.doubleValue() == column.attribute();
    }

    private static void add(
            SystemScan request, int relation, int typeOid, TableStatistics.Column found) {
        boolean hasCommon = !found.common().isEmpty();
        boolean hasHistogram = !found.histogram().isEmpty();
        boolean hasOrder = found.hasCorrelation();
        var cells =
                new SystemRowBuilder(31)
                        .oid(relation)
                        .int2(found.attribute())
                        .flag(false)
                        .real((float) found.nullFraction())
                        .int4(found.width())
                        .real((float) found.distinct())
                        .int2(hasCommon ? MOST_COMMON : 0)
                        .int2(hasHistogram ? HISTOGRAM : 0)
                        .int2(hasOrder ? CORRELATION : 0)
                        .int2(0)
                        .int2(0);
        // The operator and the collation of each slot.
        for (int i = 0; i < 10; i++) {
            cells.oid(0);
        }
        cells.value(reals(found.frequencies()))
                .nulls(1)
                .value(reals(hasOrder ? List.of(found.correlation()) : List.of()))
                .nulls(2);
        var type = request.catalog().type(typeOid);
        try {
            request.add(
                    cells.anyArray(type, found.common())
                            .anyArray(type, found.histogram())
                            .nulls(3));
        } catch (SqlException _) {
            // The values are texts from before the column's type or an enum's label changed. Such a
            // column has no statistics until the next ANALYZE.
        }
    }

    static @Nullable PgArray reals(List<Double> values) {
        return values.isEmpty()
                ? null
                : SystemRowBuilder.array(Oids.FLOAT4, values, Double::floatValue);
    }
}
