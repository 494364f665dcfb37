package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.seed.Seed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The relations of `pg_catalog` and `information_schema`, as PostgreSQL's own catalog lists them.
final class SystemRelations {

    private static final List<Relation> ALL = load();

    private SystemRelations() {}

    static List<Relation> all() {
        return ALL;
    }

    private static List<Relation> load() {
        var relations = new ArrayList<Relation>();
        loadCatalog(relations);
        loadInformationSchema(relations);
        relations.add(EtcdTable.relation());
        relations.addAll(ClusterRelations.all(relations));
        return List.copyOf(relations);
    }

    private static void loadCatalog(List<Relation> to) {
        var columns = new HashMap<Integer, List<Column>>();
        for (var row : Seed.of("pg_attribute").rows()) {
            columns.computeIfAbsent(row.oid("attrelid"), _ -> new ArrayList<>())
                    .add(column(row, row.isTrue("attnotnull"), row.oid("attndims")));
        }
        var views = SystemViews.of("pg_catalog");
        for (var row : Seed.of("pg_class").rows()) {
            int oid = row.oid("oid");
            to.add(
                    relation(
                            row,
                            BuiltInObjects.PG_CATALOG,
                            columns.getOrDefault(oid, List.of()),
                            views.get(row.text("relname")),
                            row.oid("reltype")));
        }
    }

    private static void loadInformationSchema(List<Relation> to) {
        var columns = new LinkedHashMap<Integer, List<Column>>();
        var first = new HashMap<Integer, Seed.Row>();
        for (var row : Seed.of("information_schema").rows()) {
            int oid = row.oid("oid");
            first.putIfAbsent(oid, row);
            columns.computeIfAbsent(oid, _ -> new ArrayList<>()).add(column(row, false, 0));
        }
        var views = SystemViews.of("information_schema");
        first.forEach((oid, row) ->
                to.add(
                        relation(
                                row,
                                BuiltInObjects.INFORMATION_SCHEMA,
                                columns.getOrDefault(oid, List.of()),
                                views.get(row.text("relname")),
                                0)));
    }

    private static Column column(Seed.Row row, boolean isNotNull, int dimensions) {
        return Column.of(row.oid("attnum"), row.text("attname"), row.oid("atttypid"))
                .withTypmod(Integer.parseInt(row.text("atttypmod")))
                .withIsNotNull(isNotNull)
                .withCollation(row.oid("attcollation"))
                .withDimensions(dimensions);
    }

    private static Relation relation(
            Seed.Row row,
            int namespace,
            List<Column> columns,
            @Nullable String definition,
            int rowType) {
        return Relation.of(
                        row.oid("oid"),
                        namespace,
                        row.text("relname"),
                        RelationKind.of(row.letter("relkind")),
                        BuiltInObjects.SUPERUSER)
                .withColumns(List.copyOf(columns))
                .withDefinition(definition)
                .withRowType(rowType)
                .withOptions(
                        row.text("relname").equals("pg_stats")
                                ? Map.of("security_barrier", "true")
                                : Map.of());
    }
}
