package dev.mainstay.sql.system.function;

import static dev.mainstay.sql.system.function.ResultValues.oid;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ExtendedStatistics;
import dev.mainstay.sql.catalog.ExtendedStatistics.Kind;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.service.StoredSqlDisplay;
import dev.mainstay.sql.system.ExtendedStatisticsData;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_get_statisticsobjdef` and the other functions about a statistics object.
record StatisticsDefinition(
        CatalogView catalog, StoredSqlDisplay texts, ExtendedStatistics object, Relation table) {

    static void register(Builtins builtins) {
        ViewFunctions.add(
                builtins,
                "pg_mcv_list_items",
                (_, a) -> ExtendedStatisticsData.items((String) Objects.requireNonNull(a[0])));
        register(builtins, "pg_get_statisticsobjdef", StatisticsDefinition::statement);
        register(builtins, "pg_get_statisticsobjdef_columns", StatisticsDefinition::keys);
        register(
                builtins, "pg_get_statisticsobjdef_expressions", StatisticsDefinition::expressions);
        register(
                builtins,
                "pg_statistics_obj_is_visible",
                found -> found.object.isVisible(found.catalog));
    }

    private static void register(
            Builtins builtins,
            String name,
            Function<StatisticsDefinition, @Nullable Object> answer) {
        builtins.one(
                name,
                (call, id) -> {
                    var catalog = call.env().catalog();
                    var object = ExtendedStatistics.find(catalog, oid(id));
                    var table = object == null ? null : catalog.relation(object.table());
                    return object == null || table == null
                            ? null
                            : answer.apply(
                                    new StatisticsDefinition(
                                            catalog,
                                            call.env().engine().storedSql(),
                                            object,
                                            table));
                });
    }

    String statement() {
        var kinds = Arrays.stream(Kind.values()).filter(object::has).map(Kind::keyword).toList();
        boolean isDefault = kinds.isEmpty() || kinds.size() == Kind.values().length;
        return "CREATE STATISTICS %s%s ON %s FROM %s"
                .formatted(
                        qualified(object.namespace(), object.name()),
                        isDefault ? "" : " (" + String.join(", ", kinds) + ")",
                        keys(),
                        catalog.isVisible(table.namespace(), table.name())
                                ? catalog.quote(table.name())
                                : qualified(table.namespace(), table.name()));
    }

    private String qualified(int namespace, String name) {
        var schema = Objects.requireNonNull(catalog.namespace(namespace));
        return catalog.quote(schema.name()) + "." + catalog.quote(name);
    }

    private String keys() {
        return Stream.concat(
                        object.columns().stream()
                                .map(number -> catalog.quote(table.column(number).name())),
                        object.expressions().stream().map(text -> texts.key(text, table, true)))
                .collect(Collectors.joining(", "));
    }

    private @Nullable Object expressions() {
        var shown = object.expressions().stream().map(text -> texts.expression(text, table, false));
        return object.expressions().isEmpty()
                ? null
                : PgArray.of(Types.get(Oids.TEXT), shown.toArray());
    }
}
