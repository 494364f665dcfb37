package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StatisticsCodec;
import dev.mainstay.sql.catalog.StoredStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `pg_statistic_ext_data`, `pg_stats_ext` and `pg_stats_ext_exprs`: what ANALYZE has computed for
/// a statistics object.
public final class ExtendedStatisticsData {

    private final CatalogView catalog;
    private final Relation table;
    private final ExtendedStatistics object;
    private final TableStatistics.@Nullable OfObject data;
    private final long rows;

    private ExtendedStatisticsData(SystemScan request, Relation table, ExtendedStatistics object) {
        this.catalog = request.catalog();
        this.table = table;
        this.object = object;
        var summary = catalog.statistics(table.oid());
        var whole =
                summary == null
                        ? null
                        : StoredStatistics.read(
                                summary, catalog, request.env().session().current().transaction());
        rows = whole == null ? 0 : whole.rows();
        data =
                whole == null
                        ? null
                        : whole.objects().stream()
                                .filter(one -> one.statistics() == object.oid())
                                .findAny()
                                .orElse(null);
    }

    static void addTo(Map<String, SystemScan.Table> tables) {
        tables.put(
                "pg_statistic_ext_data",
                request -> each(request, false, one -> one.addData(request)));
        tables.put("pg_stats_ext", request -> each(request, true, one -> one.addGroups(request)));
        tables.put(
                "pg_stats_ext_exprs",
                request -> each(request, true, one -> one.addExpressions(request)));
    }

    /// @param isForOwners whether to show only the tables that the role owns and reads whole
    private static void each(
            SystemScan request, boolean isForOwners, Consumer<ExtendedStatisticsData> add) {
        for (var object : ExtendedStatistics.all(request.catalog())) {
            var table = request.catalog().relation(object.table());
            if (table != null && (!isForOwners || isShown(request, table))) {
                add.accept(new ExtendedStatisticsData(request, table, object));
            }
        }
    }

    private static boolean isShown(SystemScan request, Relation table) {
        var identity = request.env().session().identity();
        var role = request.catalog().role(identity.currentRole());
        return role != null
                && identity.isMemberOf(table.owner())
                && (role.isSuperuser()
                        || role.bypassesRowSecurity()
                        || !table.rowSecurity().isEnabled()
                        || !table.rowSecurity().isForced());
    }

    private void addData(SystemScan request) {
        if (data != null) {
            request.add(
                    new SystemRowBuilder(6)
                            .oid(object.oid())
                            .flag(false)
                            .text(distinct(data))
                            .text(dependencies(data))
                            .text(data.common().isEmpty() ? null : encode(data.common()))
                            .nulls(1));
        }
    }

    private SystemRowBuilder names(int columns) {
        var owner = catalog.role(object.owner());
        return new SystemRowBuilder(columns)
                .text(schema(table.namespace()))
                .text(table.name())
                .text(schema(object.namespace()))
                .text(object.name())
                .text(owner == null ? null : owner.name());
    }

    private @Nullable String schema(int oid) {
        var schema = catalog.namespace(oid);
        return schema == null ? null : schema.name();
    }

    private List<String> expressions(SystemScan request) {
        var texts = request.env().engine().storedSql();
        return object.expressions().stream()
                .map(sql -> texts.expression(sql, table, false))
                .toList();
    }

    private void addGroups(SystemScan request) {
        if (data == null) {
            return;
        }
        var cells =
                names(15)
                        .value(
                                object.columns().isEmpty()
                                        ? null
                                        : SystemRowBuilder.array(
                                                Oids.NAME,
                                                object.columns(),
                                                number -> table.column(number).name()))
                        .textArray(expressions(request))
                        .value(ExtendedStatisticsRows.kinds(object))
                        .flag(false)
                        .text(distinct(data))
                        .text(dependencies(data));
        var common = data.common();
        if (common.isEmpty()) {
            request.add(cells.nulls(4));
            return;
        }
        int[] lengths = {common.size(), data.types().size()};
        int[] bounds = {1, 1};
        var values = common.stream().flatMap(one -> one.values().stream()).toList();
        request.add(
                cells.value(
                                new PgArray(
                                        Types.get(Oids.TEXT),
                                        lengths,
                                        bounds,
                                        values.stream().map(text -> text.orElse(null)).toArray()))
                        .value(
                                new PgArray(
                                        Types.get(Oids.BOOL),
                                        lengths,
                                        bounds,
                                        values.stream().map(Optional::isEmpty).toArray()))
                        .value(
                                SystemRowBuilder.array(
                                        Oids.FLOAT8,
                                        common,
                                        TableStatistics.Combination::frequency))
                        .value(
                                SystemRowBuilder.array(
                                        Oids.FLOAT8,
                                        common,
                                        TableStatistics.Combination::baseFrequency)));
    }

    private void addExpressions(SystemScan request) {
        var texts = expressions(request);
        for (int i = 0; i < texts.size(); i++) {
            var cells = names(17).text(texts.get(i));
            if (data == null) {
                request.add(cells.nulls(11));
                continue;
            }
            var found = data.expressions().get(i);
            var type = catalog.type(data.types().get(found.attribute() - 1));
            try {
                request.add(
                        cells.flag(false)
                                .real((float) found.nullFraction())
                                .int4(found.width())
                                .real((float) found.distinct())
                                .anyArray(type, found.common())
                                .value(StatisticRows.reals(found.frequencies()))
                                .anyArray(type, found.histogram())
                                .value(
                                        found.hasCorrelation()
                                                ? (Object) (float) found.correlation()
                                                : null)
                                .nulls(3));
            } catch (SqlException _) {
                // An enum's label has changed since ANALYZE.
                request.add(names(17).text(texts.get(i)).nulls(11));
            }
        }
    }

    /// An entry of `n_distinct` or `dependencies`. PostgreSQL lists shorter ones first.
    private record Entry(List<Integer> keys, String text) {}

    private @Nullable String distinct(TableStatistics.OfObject found) {
        var entries = new ArrayList<Entry>();
        for (var group : found.groups()) {
            if (group.distinct() != 0) {
                long count =
                        Math.round(
                                group.distinct() > 0 ? group.distinct() : -group.distinct() * rows);
                entries.add(
                        new Entry(
                                group.keys(),
                                "\"%s\": %d".formatted(numbers(group.keys()), count)));
            }
        }
        return text(entries);
    }

    private @Nullable String dependencies(TableStatistics.OfObject found) {
        var entries = new ArrayList<Entry>();
        for (var group : found.groups()) {
            for (int i = 0; i < group.dependencies().size(); i++) {
                var keys = new ArrayList<>(group.keys());
                var determined = keys.remove(/* index */ i);
                var text =
                        String.format(
                                Locale.ROOT,
                                "\"%s => %s\": %f",
                                numbers(keys),
                                numbers(List.of(determined)),
                                group.dependencies().get(i));
                keys.add(determined);
                if (group.dependencies().get(i) > 0) {
                    entries.add(new Entry(keys, text));
                }
            }
        }
        return text(entries);
    }

    /// Shows a column by its attribute number, and the expressions as -1, -2 and so on.
    private String numbers(List<Integer> keys) {
        var columns = object.columns();
        return keys.stream()
                .map(key ->
                        String.valueOf(
                                key < columns.size() ? columns.get(key) : columns.size() - key - 1))
                .collect(Collectors.joining(", "));
    }

    private static @Nullable String text(List<Entry> entries) {
        // A position has one digit, so its text sorts like the number.
        entries.sort(
                Comparator.<Entry>comparingInt(entry -> entry.keys.size())
                        .thenComparing(entry -> entry.keys.toString()));
        return entries.isEmpty()
                ? null
                : entries.stream().map(Entry::text).collect(Collectors.joining(", ", "{", "}"));
    }

    /// Returns a value of type `pg_mcv_list`, which shows as a `bytea` does.
    private static String encode(List<TableStatistics.Combination> common) {
        return "\\x" + HexFormat.of().formatHex(StatisticsCodec.encode(common));
    }

    /// Returns the rows of `pg_mcv_list_items`.
    public static List<Map<String, @Nullable Object>> items(String list) {
        var items = new ArrayList<Map<String, @Nullable Object>>();
        for (var one : StatisticsCodec.decode(HexFormat.of().parseHex(list, 2, list.length()))) {
            var item = new HashMap<String, @Nullable Object>();
            item.put("index", items.size());
            item.put(
                    "values",
                    PgArray.of(
                            Types.get(Oids.TEXT),
                            one.values().stream().map(text -> text.orElse(null)).toArray()));
            item.put("nulls", SystemRowBuilder.array(Oids.BOOL, one.values(), Optional::isEmpty));
            item.put("frequency", one.frequency());
            item.put("base_frequency", one.baseFrequency());
            items.add(item);
        }
        return items;
    }
}
