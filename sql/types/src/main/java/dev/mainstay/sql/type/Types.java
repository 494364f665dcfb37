package dev.mainstay.sql.type;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.seed.Seed;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's built-in types, including the row types of its catalogs. User-defined types come
/// from the catalog, which also consults this class. The types of extensions are here too, but only
/// the catalog knows whether they exist, and their schema.
public final class Types {

    /// The first oid of the seed `shape18`. A relation's row type and array type follow its oid.
    private static final int FIRST_VARIANT = 15_000;

    private static final Map<Integer, PgType> BUILT_IN = new Loader().load();
    private static final List<PgType> CORE =
            BUILT_IN.values().stream().filter(type -> type.oid() < FIRST_VARIANT).toList();
    private static final Map<String, PgType> VARIANTS =
            BUILT_IN.values().stream()
                    .filter(type -> isOfVariant(type.oid()))
                    .collect(Collectors.toMap(PgType::name, type -> type));

    private Types() {}

    public static @Nullable PgType of(int oid) {
        return BUILT_IN.get(oid);
    }

    /// Returns a type that is the same in all databases, or null. `citext` and its array type are
    /// not: only the catalog knows which letters they fold.
    public static @Nullable PgType ofAnyDatabase(int oid) {
        var type = of(oid);
        return type == null || oid == Oids.CITEXT || type.element() == Oids.CITEXT ? null : type;
    }

    /// Returns a type that must exist, as in `Types.get(Oids.INT4)`.
    public static PgType get(int oid) {
        return Objects.requireNonNull(of(oid), () -> "no type " + oid);
    }

    /// Returns whether a type describes the rows of a system relation in PostgreSQL 18's shape.
    public static boolean isOfVariant(int oid) {
        return oid >= FIRST_VARIANT && oid < Oids.FIRST_USER_OID;
    }

    /// Returns the type that has this name in PostgreSQL 18's shape alone, or null.
    public static @Nullable PgType ofVariant(String name) {
        return VARIANTS.get(name);
    }

    /// Returns all types but those of extensions and variants.
    public static Collection<PgType> all() {
        return CORE;
    }

    /// Creates the types from the seed data, each after the types that it depends on.
    private static final class Loader {

        private final Map<Integer, Seed.Row> rows = new HashMap<>();
        private final Map<Integer, List<Seed.Row>> attributes = new HashMap<>();
        private final Map<Integer, PgType> types = new HashMap<>();

        Map<Integer, PgType> load() {
            for (var row : Seed.of("pg_attribute").rows()) {
                attributes.computeIfAbsent(row.oid("attrelid"), _ -> new CheckedList<>()).add(row);
            }
            for (var row : Seed.of("pg_type").rows()) {
                rows.put(row.oid("oid"), row);
            }
            rows.keySet().forEach(this::type);
            var named = new HashMap<String, PgType>();
            types.values().forEach(type -> named.put(type.name(), type));
            Seed.of("shape18").rows().stream()
                    .filter(column -> named.containsKey(column.text("relname")))
                    .collect(Collectors.groupingBy(column -> column.oid("oid")))
                    .forEach((oid, columns) ->
                            addVariant(
                                    oid,
                                    columns,
                                    Objects.requireNonNull(
                                            named.get(columns.getFirst().text("relname")))));
            return Map.copyOf(types);
        }

        private void addVariant(int relation, List<Seed.Row> columns, PgType base) {
            var fields =
                    columns.stream()
                            .map(column -> new RecordCodec.Field(type(column.oid("atttypid")), -1))
                            .toList();
            var row =
                    like(
                            base,
                            relation + 1,
                            0,
                            relation + 2,
                            relation,
                            new RecordCodec(relation + 1, fields));
            types.put(row.oid(), row);
            types.put(
                    row.array(),
                    like(type(base.array()), row.array(), row.oid(), 0, 0, new ArrayCodec(row)));
        }

        private static PgType like(
                PgType base, int oid, int element, int array, int relation, Codec codec) {
            return new PgType(
                    oid,
                    base.namespace(),
                    base.name(),
                    base.kind(),
                    base.length(),
                    base.category(),
                    false,
                    ',',
                    element,
                    array,
                    relation,
                    0,
                    -1,
                    false,
                    codec);
        }

        private PgType type(int oid) {
            var known = types.get(oid);
            if (known == null) {
                known = make(oid, Objects.requireNonNull(rows.get(oid), () -> "no type " + oid));
                types.put(oid, known);
            }
            return known;
        }

        private PgType make(int oid, Seed.Row row) {
            return new PgType(
                    oid,
                    row.oid("typnamespace"),
                    row.text("typname"),
                    TypeKind.of(row.letter("typtype")),
                    Integer.parseInt(row.text("typlen")),
                    TypeCategory.of(row.letter("typcategory")),
                    row.isTrue("typispreferred"),
                    row.letter("typdelim"),
                    row.oid("typelem"),
                    row.oid("typarray"),
                    row.oid("typrelid"),
                    0,
                    -1,
                    false,
                    codec(oid, row));
        }

        private Codec codec(int oid, Seed.Row row) {
            var input = row.text("typinput");
            return switch (input) {
                case "array_in" -> new ArrayCodec(type(row.oid("typelem")));
                case "range_in" ->
                        new RangeCodec(
                                type(range("rngtypid", oid).oid("rngsubtype")),
                                oid == Oids.INT4RANGE
                                        || oid == Oids.INT8RANGE
                                        || oid == Oids.DATERANGE);
                case "multirange_in" -> {
                    var range = type(range("rngmultitypid", oid).oid("rngtypid"));
                    yield new MultirangeCodec(range, (RangeCodec) range.codec());
                }
                case "record_in" -> new RecordCodec(oid, fields(row.oid("typrelid")));
                default -> Codecs.of(input, row.text("typname"));
            };
        }

        /// Returns the `pg_range` row whose `column` holds `oid`.
        private static Seed.Row range(String column, int oid) {
            return Seed.of("pg_range").rows().stream()
                    .filter(row -> row.oid(column) == oid)
                    .findFirst()
                    .orElseThrow();
        }

        private List<RecordCodec.Field> fields(int relation) {
            return attributes.getOrDefault(relation, List.of()).stream()
                    .map(column ->
                            new RecordCodec.Field(
                                    type(column.oid("atttypid")),
                                    Integer.parseInt(column.text("atttypmod"))))
                    .toList();
        }
    }
}
