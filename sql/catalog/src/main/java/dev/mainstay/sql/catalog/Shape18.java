package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.seed.Seed;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The system relations whose columns differ in PostgreSQL 18, and those that only 18 has, as the
/// seed `shape18` lists them.
///
/// Each is a *variant*: a descriptor with an oid of its own, which no listing of the catalog has.
/// So an oid means the same columns in every session, and only the look-up of a name depends on
/// [CatalogView#hasShape18].
public final class Shape18 {

    /// The last entry of the search path at `ha.postgres_version = 18`. No schema has this oid.
    /// Whatever is cached for a search path is thereby cached for a shape.
    public static final int PATH_MARK = 14_999;

    /// The schema by which stored SQL names a variant, or its row type.
    public static final String SCHEMA = "pg_catalog_18";

    /// @param base the relation of PostgreSQL 15, or null if there is none
    /// @param origins for each column, where its values come from
    public record Variant(Relation relation, @Nullable Relation base, List<Origin> origins) {}

    /// The place of a column's value in a computed row. Such a row has the columns of PostgreSQL
    /// 15, and then those that 18 has added or redefined.
    ///
    /// @param position counts from 0
    /// @param absent the value, as text, where the row ends before `position`
    public record Origin(int position, @Nullable String absent) {}

    private static final Map<Integer, Variant> BY_OID = load();
    private static final Map<String, Variant> BY_NAME =
            BY_OID.values().stream().collect(Collectors.toMap(v -> v.relation.name(), v -> v));

    private Shape18() {}

    /// Returns the variant that has this oid, or null.
    public static @Nullable Variant variant(int oid) {
        return oid > PATH_MARK && CatalogKeys.isBuiltIn(oid) ? BY_OID.get(oid) : null;
    }

    /// Returns the variant of this name, or null.
    public static @Nullable Relation named(String name) {
        var variant = BY_NAME.get(name);
        return variant == null ? null : variant.relation;
    }

    /// Returns the variant of a system relation, or else the relation itself.
    public static Relation of(Relation relation) {
        var variant = CatalogKeys.isBuiltIn(relation.oid()) ? named(relation.name()) : null;
        return variant != null && variant.namespace() == relation.namespace() ? variant : relation;
    }

    /// Returns a relation with the columns that a session sees in it.
    public static Relation seen(Relation relation, CatalogView catalog) {
        return catalog.hasShape18() ? of(relation) : relation;
    }

    /// Returns the variant for the row type of its base, the base for that of a variant, and null
    /// for any other type.
    public static @Nullable Relation inOtherShape(int rowType) {
        var type = CatalogKeys.isBuiltIn(rowType) ? Types.of(rowType) : null;
        var variant = type == null || type.relation() == 0 ? null : BY_NAME.get(type.name());
        return variant == null
                ? null
                : Types.isOfVariant(rowType) ? variant.base : variant.relation;
    }

    /// Returns whether a type describes the rows of a system relation in the shape that the session
    /// does not have.
    public static boolean isOfOtherShape(int type, CatalogView catalog) {
        if (!catalog.hasShape18()) {
            return Types.isOfVariant(type);
        }
        var known = CatalogKeys.isBuiltIn(type) && !Types.isOfVariant(type) ? Types.of(type) : null;
        return known != null && Types.ofVariant(known.name()) != null;
    }

    /// Returns the columns of a relation's computed rows: see [Origin].
    public static List<Column> computedColumns(Relation relation) {
        var columns = new ArrayList<>(relation.columns());
        var variant = variant(of(relation).oid());
        for (int i = 0; variant != null && i < variant.origins.size(); i++) {
            if (variant.origins.get(i).position == columns.size()) {
                columns.add(variant.relation.column(i + 1));
            }
        }
        return columns;
    }

    /// Returns the oid by which users know a relation: for a variant, that of its base.
    public static int shownOid(int oid) {
        var variant = variant(oid);
        return variant == null || variant.base == null ? oid : variant.base.oid();
    }

    /// Returns the relations of `pg_catalog` that PostgreSQL 15 lacks.
    public static List<Relation> added() {
        return BY_OID.values().stream().filter(v -> v.base == null).map(Variant::relation).toList();
    }

    /// Returns the relation of this name among [#added()], or null.
    public static @Nullable Relation added(String name) {
        var variant = BY_NAME.get(name);
        return variant == null || variant.base != null ? null : variant.relation;
    }

    private static Map<Integer, Variant> load() {
        var columns = new LinkedHashMap<Integer, List<Seed.Row>>();
        for (var row : Seed.of("shape18").rows()) {
            columns.computeIfAbsent(row.oid("oid"), _ -> new ArrayList<>()).add(row);
        }
        var bases = new HashMap<String, Relation>();
        SystemRelations.all().forEach(relation -> bases.put(relation.name(), relation));
        var views = SystemViews.of("pg_catalog");
        var variants = new LinkedHashMap<Integer, Variant>();
        columns.forEach((oid, rows) -> {
            var name = rows.getFirst().text("relname");
            variants.put(oid, variant(rows, bases.get(name), views.get(SCHEMA + "." + name)));
        });
        return variants;
    }

    /// @param definition the query of a view that does more than add constants to its base
    private static Variant variant(
            List<Seed.Row> rows, @Nullable Relation base, @Nullable String definition) {
        var columns = new ArrayList<Column>();
        var origins = new ArrayList<Origin>();
        int next = base == null ? 0 : base.columns().size();
        for (var row : rows) {
            columns.add(
                    Column.of(columns.size() + 1, row.text("attname"), row.oid("atttypid"))
                            .withIsNotNull(row.isTrue("attnotnull"))
                            .withCollation(row.oid("attcollation"))
                            .withDimensions(row.oid("attndims")));
            var source = row.optional("source");
            int position =
                    source == null
                            ? next++
                            : Objects.requireNonNull(base).requireColumn(source).number() - 1;
            origins.add(new Origin(position, row.optional("default")));
        }
        var first = rows.getFirst();
        int oid = first.oid("oid");
        boolean wrapsView = definition == null && base != null && base.definition() != null;
        var relation =
                Relation.of(
                                oid,
                                base == null ? BuiltInObjects.PG_CATALOG : base.namespace(),
                                first.text("relname"),
                                base == null ? RelationKind.VIEW : base.kind(),
                                BuiltInObjects.SUPERUSER)
                        .withColumns(List.copyOf(columns))
                        .withRowType(Types.of(oid + 1) == null ? 0 : oid + 1)
                        .withDefinition(wrapsView ? queryOverBase(rows) : definition);
        return new Variant(relation, base, List.copyOf(origins));
    }

    private static String queryOverBase(List<Seed.Row> rows) {
        var first = rows.getFirst();
        return rows.stream().map(Shape18::target).collect(Collectors.joining(", ", "SELECT ", ""))
                + " FROM %s.%s".formatted(first.text("nspname"), first.text("relname"));
    }

    /// Returns the expression of a column. A default in parentheses is SQL over the base's columns.
    private static String target(Seed.Row column) {
        var source = column.optional("source");
        if (source != null) {
            return IdentifierQuoting.quote(source);
        }
        var value = column.optional("default");
        if (value != null && value.startsWith("(")) {
            return value;
        }
        return (value == null ? "NULL" : "'" + value + "'")
                + "::"
                + IdentifierQuoting.quote(Types.get(column.oid("atttypid")).name());
    }
}
