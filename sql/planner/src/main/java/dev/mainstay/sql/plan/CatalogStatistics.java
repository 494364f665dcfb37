package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.BoundedCache;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decodes the statistics that ANALYZE stored in the catalog, as PostgreSQL reads `pg_statistic`.
public final class CatalogStatistics implements Statistics {

    private final CatalogView catalog;
    private final BoundedCache<Long, Decoded> decoded;

    private final Function<TableStatistics, @Nullable TableStatistics> store;

    private record Decoded(TableStatistics summary, long version, Table table) {}

    /// The decoded statistics of one node, which all its sessions share. Thread-safe.
    public static final class Cache {
        private static final long BYTES_MAX =
                Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 16);

        private final BoundedCache<Long, Decoded> decoded = new BoundedCache<>(BYTES_MAX);
    }

    /// @param store reads the whole statistics for a summary
    public CatalogStatistics(
            CatalogView catalog,
            Cache cache,
            Function<TableStatistics, @Nullable TableStatistics> store) {
        this.store = store;
        this.catalog = catalog;
        decoded = cache.decoded;
    }

    @Override
    public @Nullable Table table(int relation) {
        var summary = catalog.statistics(relation);
        var table = catalog.relation(relation);
        if (summary == null || table == null) {
            return null;
        }
        long key = (long) catalog.databaseOid() << 32 | Integer.toUnsignedLong(relation);
        var known = decoded.get(key);
        if (known == null
                || !known.summary().equals(summary)
                || known.version() != table.version()) {
            var stored = store.apply(summary);
            if (stored == null) {
                return read(summary, table);
            }
            known = new Decoded(summary, table.version(), read(stored, table));
            decoded.put(key, known);
        }
        return known.table().objects().isEmpty() ? known.table() : withoutDropped(known.table());
    }

    /// The statistics of a dropped object stay stored until the next ANALYZE.
    private Table withoutDropped(Table table) {
        var objects = new ArrayList<Extended>();
        for (var known : table.objects()) {
            // A rename changes the text of the expressions.
            var definition = ExtendedStatistics.find(catalog, known.definition().oid());
            if (definition != null) {
                objects.add(
                        new Extended(
                                definition,
                                known.types(),
                                known.expressions(),
                                known.groups(),
                                known.common()));
            }
        }
        return new Table(table.rows(), table.columns(), table.expressions(), objects);
    }

    private @Nullable Extended read(TableStatistics.OfObject stored) {
        var definition = ExtendedStatistics.find(catalog, stored.statistics());
        if (definition == null
                || stored.types().stream().anyMatch(oid -> catalog.type(oid) == null)) {
            return null;
        }
        var collations = CollationCatalog.of(catalog);
        var expressions = new ArrayList<Column>();
        for (var found : stored.expressions()) {
            int type = stored.types().get(found.attribute() - 1);
            var column = read(found, type, collations.collator(type, collations.ofType(type)));
            if (column == null) {
                return null;
            }
            expressions.add(column);
        }
        try {
            var common = stored.common().stream().map(one -> read(one, stored.types())).toList();
            return new Extended(definition, stored.types(), expressions, stored.groups(), common);
        } catch (SqlException _) {
            // An enum's label has changed since ANALYZE.
            return null;
        }
    }

    private Combination read(TableStatistics.Combination stored, List<Integer> types) {
        var values = new ArrayList<Expr.Const>();
        for (var text : stored.values()) {
            int type = types.get(values.size());
            values.add(
                    new Expr.Const(
                            type,
                            -1,
                            text.isEmpty() ? null : values(List.of(text.get()), type).getFirst(),
                            0));
        }
        return new Combination(values, stored.frequency(), stored.baseFrequency());
    }

    private Table read(TableStatistics stored, Relation table) {
        var columns = new ArrayList<@Nullable Column>();
        for (int i = 0; i < table.columns().size(); i++) {
            columns.add(null);
        }
        for (var column : stored.columns()) {
            if (column.attribute() <= columns.size()) {
                var described = table.column(column.attribute());
                var collator =
                        described.isDropped()
                                ? Collator.C
                                : CollationCatalog.of(catalog).collator(described);
                columns.set(column.attribute() - 1, read(column, described.type(), collator));
            }
        }
        var expressions = new HashMap<IndexPart, Column>();
        for (var index : table.indexes()) {
            for (var found : stored.expressions(index.oid())) {
                int position = found.attribute() - 1;
                if (found.attribute() == TableStatistics.OfIndex.TOKENS) {
                    expressions.put(IndexPart.tokens(index.oid()), tokens(found, stored.rows()));
                }
                var column =
                        position < index.parts().size()
                                ? read(
                                        found,
                                        index.parts().get(position).type(),
                                        index.parts().get(position).collator())
                                : null;
                if (column != null) {
                    expressions.put(new IndexPart(index.oid(), position), column);
                }
            }
        }
        var objects = stored.objects().stream().map(this::read).filter(Objects::nonNull).toList();
        return new Table(stored.rows(), columns, expressions, objects);
    }

    private @Nullable Column read(TableStatistics.Column column, int type, Collator collator) {
        try {
            return new Column(
                    column.nullFraction(),
                    column.distinct(),
                    values(column.common(), type),
                    column.frequencies(),
                    values(column.histogram(), type),
                    collator);
        } catch (SqlException _) {
            // The column's type has changed since ANALYZE.
            return null;
        }
    }

    private List<Object> values(List<String> texts, int oid) {
        var type = catalog.type(oid);
        var values = new ArrayList<Object>(texts.size());
        if (type != null) {
            for (var text : texts) {
                values.add(type.codec().parse(text, -1, Formats.DEFAULT));
            }
        }
        return values;
    }

    /// Converts the numbers of entries to shares of the rows.
    private Column tokens(TableStatistics.Column found, long rows) {
        return new Column(
                0,
                found.distinct(),
                values(found.common(), Oids.BYTEA),
                found.frequencies().stream().map(entries -> entries / Math.max(1, rows)).toList(),
                values(found.histogram(), Oids.BYTEA),
                Collator.C);
    }
}
