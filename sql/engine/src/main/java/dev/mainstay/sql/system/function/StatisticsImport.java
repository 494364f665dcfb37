package dev.mainstay.sql.system.function;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_restore_relation_stats`, `pg_restore_attribute_stats` and the functions that clear
/// statistics. They store the figures that ANALYZE computes here, and give a notice for the others.
final class StatisticsImport {

    private static final int REALS = Types.get(Oids.FLOAT4).array();

    private static final Map<String, Integer> OF_RELATION =
            Map.of(
                    "schemaname",
                    Oids.TEXT,
                    "relname",
                    Oids.TEXT,
                    "relpages",
                    Oids.INT4,
                    "reltuples",
                    Oids.FLOAT4,
                    "relallvisible",
                    Oids.INT4,
                    "relallfrozen",
                    Oids.INT4);

    private static final Map<String, Integer> OF_ATTRIBUTE =
            Map.ofEntries(
                    Map.entry("schemaname", Oids.TEXT),
                    Map.entry("relname", Oids.TEXT),
                    Map.entry("attname", Oids.TEXT),
                    Map.entry("attnum", Oids.INT2),
                    Map.entry("inherited", Oids.BOOL),
                    Map.entry("null_frac", Oids.FLOAT4),
                    Map.entry("avg_width", Oids.INT4),
                    Map.entry("n_distinct", Oids.FLOAT4),
                    Map.entry("most_common_vals", Oids.TEXT),
                    Map.entry("most_common_freqs", REALS),
                    Map.entry("histogram_bounds", Oids.TEXT),
                    Map.entry("correlation", Oids.FLOAT4),
                    Map.entry("most_common_elems", Oids.TEXT),
                    Map.entry("most_common_elem_freqs", REALS),
                    Map.entry("elem_count_histogram", REALS),
                    Map.entry("range_length_histogram", Oids.TEXT),
                    Map.entry("range_empty_frac", Oids.FLOAT4),
                    Map.entry("range_bounds_histogram", Oids.TEXT));

    /// The figures of a relation that follow from its size, and those that the planner has no use
    /// for.
    private static final List<String> NOT_KEPT =
            List.of(
                    "relpages",
                    "relallvisible",
                    "relallfrozen",
                    "most_common_elems",
                    "most_common_elem_freqs",
                    "elem_count_histogram",
                    "range_length_histogram",
                    "range_empty_frac",
                    "range_bounds_histogram");

    /// The most characters of a column's common values, and of its histogram.
    private static final int TEXT_MAX = 32 << 10;

    private final CallSite call;
    private final Env env;
    private final StatisticsArguments arguments;
    private final String name;
    private final Relation table;

    /// The index that the arguments name, or null if they name the table.
    private final @Nullable Index index;

    static void register(Builtins builtins) {
        builtins.many(
                        "pg_restore_relation_stats",
                        (call, a) ->
                                new StatisticsImport(
                                                call,
                                                StatisticsArguments.pairs(call, a, OF_RELATION))
                                        .restoreRelation())
                .many(
                        "pg_restore_attribute_stats",
                        (call, a) ->
                                new StatisticsImport(
                                                call,
                                                StatisticsArguments.pairs(call, a, OF_ATTRIBUTE))
                                        .restoreAttribute())
                .many(
                        "pg_clear_relation_stats",
                        (call, a) ->
                                new StatisticsImport(
                                                call,
                                                StatisticsArguments.positional(
                                                        call, a, "schemaname", "relname"))
                                        .clearRelation())
                .many(
                        "pg_clear_attribute_stats",
                        (call, a) ->
                                new StatisticsImport(
                                                call,
                                                StatisticsArguments.positional(
                                                        call,
                                                        a,
                                                        "schemaname",
                                                        "relname",
                                                        "attname",
                                                        "inherited"))
                                        .clearAttribute());
    }

    /// Finds the relation, and checks that the current role may maintain it.
    private StatisticsImport(CallSite call, StatisticsArguments arguments) {
        this.call = call;
        this.env = call.env();
        this.arguments = arguments;
        var schemaName = (String) arguments.required("schemaname");
        name = (String) arguments.required("relname");
        var catalog = env.catalog();
        int schema = catalog.requireNamespace(schemaName).oid();
        var named = catalog.relation(schema, name);
        var found = named != null ? named : catalog.tableOfIndex(schema, name);
        if (found == null) {
            throw ObjectErrors.noRelation(schemaName + "." + name);
        }
        table = found;
        index =
                named != null
                        ? null
                        : found.indexes().stream()
                                .filter(one -> one.name().equals(name))
                                .findAny()
                                .orElseThrow();
        if (CatalogKeys.isBuiltIn(table.oid())) {
            throw SqlErrors.notSupported("cannot modify statistics for a system catalog");
        } else if (!table.kind().isTable() && table.kind() != RelationKind.MATERIALIZED_VIEW) {
            throw SqlErrors.wrongObjectType(
                    "cannot modify statistics for relation \"" + name + "\"");
        }
        var identity = env.session().identity();
        var role = catalog.role(identity.currentRole());
        if (!identity.isMemberOf(catalog.currentDatabase().owner())
                && (role == null || !new RolePrivileges(catalog, role).mayMaintain(table))) {
            throw SqlErrors.denied(
                    "permission denied for "
                            + (table.kind().isTable() ? "table " : "materialized view ")
                            + table.name());
        }
    }

    private boolean restoreRelation() {
        double rows = arguments.number("reltuples", -1, Long.MAX_VALUE, 0);
        if (arguments.has("reltuples")) {
            setRows(Math.round(rows));
        }
        noteNotKept();
        return arguments.isComplete();
    }

    private String clearRelation() {
        setRows(-1);
        return "";
    }

    private void setRows(long rows) {
        if (index != null || table.isPartitioned()) {
            env.sendNotice(
                    Notice.notice(
                            "\"%s\" takes its number of rows from its %s"
                                    .formatted(name, index != null ? "table" : "partitions")));
        } else {
            env.session().statistics().update(table, before -> before.withRows(rows));
        }
    }

    private void noteNotKept() {
        var given = NOT_KEPT.stream().filter(arguments::has).toList();
        if (!given.isEmpty()) {
            env.sendNotice(Notice.notice("the planner does not use " + String.join(", ", given)));
        }
    }

    private boolean restoreAttribute() {
        if (arguments.has("attname") == arguments.has("attnum")) {
            throw SqlErrors.invalidParameter(
                    arguments.has("attname")
                            ? "cannot specify both \"attname\" and \"attnum\""
                            : "must specify either \"attname\" or \"attnum\"");
        }
        int attribute = attribute("modify");
        var type =
                env.catalog()
                        .requireType(
                                index == null
                                        ? table.column(attribute).type()
                                        : index.parts().get(attribute - 1).type());
        change(attribute, before -> merged(before, type));
        noteNotKept();
        return arguments.isComplete();
    }

    private String clearAttribute() {
        change(attribute("clear"), _ -> null);
        return "";
    }

    private int attribute(String verb) {
        if (arguments.has("attnum")) {
            int number = (Short) arguments.required("attnum");
            int count = index == null ? table.columns().size() : index.parts().size();
            if (number < 1
                    || number > count
                    || (index == null && table.column(number).isDropped())) {
                throw new SqlException(
                        SqlState.UNDEFINED_COLUMN,
                        "column %d of relation \"%s\" does not exist".formatted(number, name));
            }
            return number;
        }
        var wanted = (String) arguments.required("attname");
        if (index == null
                && List.of("ctid", "xmin", "xmax", "cmin", "cmax", "tableoid").contains(wanted)) {
            throw SqlErrors.notSupported(
                    "cannot %s statistics on system column \"%s\"".formatted(verb, wanted));
        }
        var column = index == null ? table.column(wanted) : null;
        if (column != null) {
            return column.number();
        }
        if (index == null) {
            throw ObjectErrors.noColumn(wanted, name);
        }
        int oid = index.oid();
        for (var row :
                ViewFunctions.read(call, "pg_attribute", "attrelid", Integer.toUnsignedLong(oid))) {
            if (wanted.equals(row.get("attname"))
                    && row.get("attnum") instanceof Short number
                    && number <= index.parts().size()) {
                return number;
            }
        }
        throw ObjectErrors.noColumn(wanted, name);
    }

    /// Replaces the statistics of a column; `change` returns null to remove them.
    private void change(
            int attribute,
            Function<TableStatistics.Column, TableStatistics.@Nullable Column> change) {
        if ((boolean) arguments.required("inherited") || table.isPartitioned()) {
            env.sendNotice(
                    Notice.notice(
                            "\"%s\" takes the statistics of its children from those tables"
                                    .formatted(name)));
            return;
        }
        env.session()
                .statistics()
                .update(
                        table,
                        before -> {
                            var columns = new TreeMap<Integer, TableStatistics.Column>();
                            (index == null ? before.columns() : before.expressions(index.oid()))
                                    .forEach(column -> columns.put(column.attribute(), column));
                            var none =
                                    new TableStatistics.Column(
                                            attribute,
                                            0,
                                            0,
                                            0,
                                            TableStatistics.Column.NO_CORRELATION,
                                            List.of(),
                                            List.of(),
                                            List.of());
                            columns.compute(
                                    attribute, (_, old) -> change.apply(old == null ? none : old));
                            if (index == null) {
                                return before.withColumns(List.copyOf(columns.values()));
                            }
                            int oid = index.oid();
                            var others =
                                    before.indexes().stream().filter(one -> one.index() != oid);
                            var changed =
                                    new TableStatistics.OfIndex(oid, List.copyOf(columns.values()));
                            return before.withIndexes(
                                    Stream.concat(others, Stream.of(changed)).toList());
                        });
    }

    /// Returns `before` with the figures that the arguments have.
    private TableStatistics.Column merged(TableStatistics.Column before, PgType type) {
        var frequencies = arguments.frequencies("most_common_freqs");
        var common = arguments.texts("most_common_vals", type);
        if (common != null && frequencies == null && arguments.isComplete()) {
            arguments.reject(
                    "most_common_freqs",
                    "must be specified when argument \"most_common_vals\" is specified");
        } else if (frequencies != null && !arguments.has("most_common_vals")) {
            arguments.reject(
                    "most_common_vals",
                    "must be specified when argument \"most_common_freqs\" is specified");
        } else if (common != null && frequencies != null && common.size() != frequencies.size()) {
            arguments.warn(
                    SqlErrors.invalidParameter(
                            "could not parse \"most_common_vals\": incorrect number of elements"
                                    + " (same as \"most_common_freqs\" required)"));
        }
        if (common == null || frequencies == null || common.size() != frequencies.size()) {
            common = before.common();
            frequencies = before.frequencies();
        }
        while (length(common) > TEXT_MAX) {
            common = common.subList(0, common.size() / 2);
        }
        return new TableStatistics.Column(
                before.attribute(),
                arguments.number("null_frac", 0, 1, before.nullFraction()),
                (int) arguments.number("avg_width", 0, Integer.MAX_VALUE, before.width()),
                arguments.number("n_distinct", -1, Long.MAX_VALUE, before.distinct()),
                arguments.number("correlation", -1, 1, before.correlation()),
                common,
                frequencies.subList(0, common.size()),
                histogram(before, type));
    }

    private List<String> histogram(TableStatistics.Column before, PgType type) {
        if (arguments.has("histogram_bounds")
                && OperatorClass.findDefault(IndexMethod.BTREE, type.oid(), env.catalog())
                        == null) {
            arguments.reject("histogram_bounds", "needs a type with a less-than operator");
        }
        var all =
                Objects.requireNonNullElse(
                        arguments.texts("histogram_bounds", type), before.histogram());
        var kept = all;
        while (length(kept) > TEXT_MAX) {
            int count = kept.size() / 2;
            kept =
                    count < 2
                            ? List.of()
                            : IntStream.range(0, count)
                                    .mapToObj(i ->
                                            all.get(
                                                    (int)
                                                            ((long) i
                                                                    * (all.size() - 1)
                                                                    / (count - 1))))
                                    .toList();
        }
        return kept;
    }

    private static long length(List<String> texts) {
        return texts.stream().mapToLong(String::length).sum();
    }
}
