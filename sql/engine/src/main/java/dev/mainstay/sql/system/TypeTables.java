package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.RangeTypes;
import dev.mainstay.sql.catalog.StoredSql;
import dev.mainstay.sql.catalog.UserType;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// `pg_type`, `pg_enum` and `pg_range`: the built-in types from their seed, then user-defined types
/// and the row types of tables.
final class TypeTables {

    private static final SeedRows BUILT_IN =
            new SeedRows(
                    "pg_type",
                    "pg_type",
                    Map.of(
                            "typowner",
                            SeedRows.OWNER,
                            "typisdefined",
                            true,
                            "typanalyze",
                            0L,
                            "typnotnull",
                            false,
                            "typbasetype",
                            0L,
                            "typtypmod",
                            -1,
                            "typndims",
                            0));

    private static final SeedRows BUILT_IN_RANGES = new SeedRows("pg_range", "pg_range", Map.of());

    private static final int OID = 1;
    private static final int NAME = 2;

    private TypeTables() {}

    static void types(SystemScan request) {
        BUILT_IN.read(request);
        var pinned = request.oid(OID);
        if (pinned != null) {
            var type = request.catalog().type(pinned);
            if (type != null && Types.of(pinned) == null) {
                type(request, type);
            }
            return;
        }
        for (var type : named(request)) {
            if (Types.of(type.oid()) == null
                    && request.wants(NAME, request.catalog().listedName(type))) {
                type(request, type);
            }
        }
    }

    /// Returns the types that have the pinned name, or else all types.
    private static Collection<PgType> named(SystemScan request) {
        var catalog = request.catalog();
        if (!(request.pins().get(NAME) instanceof String name)) {
            return catalog.types();
        }
        return catalog.namespaces().stream()
                .flatMap(schema -> Stream.ofNullable(catalog.type(schema.oid(), name)))
                .sorted(Comparator.comparingInt(PgType::oid))
                .toList();
    }

    private static void type(SystemScan request, PgType type) {
        var catalog = request.catalog();
        var storage = TypeStorage.of(type.oid(), catalog);
        boolean isArray = type.isArray();
        var user = catalog.userType(type.oid());
        var cells =
                new SystemRowBuilder(32)
                        .oid(type.oid())
                        .text(catalog.listedName(type))
                        .oid(type.namespace())
                        .oid(owner(catalog, type))
                        .int2(type.length())
                        .flag(storage.isByValue())
                        .letter(type.kind().letter())
                        .letter(type.category().letter())
                        .flag(false)
                        .flag(true)
                        .letter(type.delimiter())
                        .oid(type.relation())
                        .value(isArray ? SeedRows.procedure("array_subscript_handler") : 0L)
                        .oid(type.element())
                        .oid(type.array());
        functions(cells, catalog, type);
        boolean hasOwnAnalysis =
                isArray || type.kind() == TypeKind.RANGE || type.kind() == TypeKind.MULTIRANGE;
        cells.value(hasOwnAnalysis ? SeedRows.procedure(prefix(type) + "_typanalyze") : 0L)
                .letter(storage.align())
                .letter(storage.storage())
                .flag(type.isNotNull())
                .oid(type.base())
                .int4(type.baseTypmod())
                .int4(user == null ? 0 : user.dimensions())
                .oid(storage.collation());
        var text = user == null ? null : user.defaultText();
        var grants = catalog.grants(BuiltInObjects.CLASS_TYPE, type.oid(), 0);
        request.add(
                cells.text(text)
                        .text(text == null ? null : StoredSql.withoutBindings(text))
                        .value(AclItems.of(grants, catalog)));
    }

    private static int owner(CatalogView catalog, PgType type) {
        var element = type.isArray() ? Objects.requireNonNull(catalog.type(type.element())) : type;
        var user = catalog.userType(element.oid());
        if (user != null) {
            return user.owner();
        }
        var relation = catalog.relation(element.relation());
        return relation == null ? BuiltInObjects.SUPERUSER : relation.owner();
    }

    /// Adds the columns from `typinput` to `typmodout`.
    private static void functions(SystemRowBuilder cells, CatalogView catalog, PgType type) {
        if (type.kind() == TypeKind.DOMAIN) {
            var base = catalog.baseType(type.base());
            var output = base == null ? 0L : output(base.oid(), "typoutput", base);
            var send = base == null ? 0L : output(base.oid(), "typsend", base);
            cells.value(SeedRows.procedure("domain_in"))
                    .value(output)
                    .value(SeedRows.procedure("domain_recv"))
                    .value(send);
        } else {
            var prefix = prefix(type);
            for (var function : new String[] {"_in", "_out", "_recv", "_send"}) {
                cells.value(SeedRows.procedure(prefix + function));
            }
        }
        cells.oid(0).oid(0);
    }

    private static String prefix(PgType type) {
        return switch (type.kind()) {
            case ENUM -> "enum";
            case RANGE -> "range";
            case MULTIRANGE -> "multirange";
            case BASE, COMPOSITE, DOMAIN, PSEUDO -> type.isArray() ? "array" : "record";
        };
    }

    private static Long output(int oid, String column, PgType type) {
        var seed = TypeStorage.seed(oid);
        return SeedRows.procedure(
                seed == null
                        ? prefix(type) + (column.equals("typsend") ? "_send" : "_out")
                        : seed.text(column));
    }

    static void ranges(SystemScan request) {
        BUILT_IN_RANGES.read(request);
        var catalog = request.catalog();
        for (var object : catalog.objects(CatalogPrefix.TYPE)) {
            if (object instanceof UserType type
                    && type.kind() == TypeKind.RANGE
                    && request.wants(OID, type.oid())) {
                var order = OperatorClass.findDefault(IndexMethod.BTREE, type.base(), catalog);
                request.add(
                        new SystemRowBuilder(7)
                                .oid(type.oid())
                                .oid(type.base())
                                .oid(RangeTypes.multirangeOf(type.oid(), catalog))
                                .oid(type.collation())
                                .oid(Objects.requireNonNull(order).oid())
                                .oid(0)
                                .oid(
                                        type.references().isEmpty()
                                                ? 0
                                                : type.references().getFirst().object()));
            }
        }
    }

    static void labels(SystemScan request) {
        var pinned = request.oid(2);
        for (var object :
                pinned == null
                        ? request.catalog().objects(CatalogPrefix.TYPE)
                        : request.catalog().mentioning(pinned)) {
            if (object instanceof UserType type && request.wants(2, type.oid())) {
                // PostgreSQL renumbers the labels when no float is left between two of them.
                boolean isRenumbered =
                        type.labels().stream().anyMatch(label -> !label.fraction().isEmpty());
                int position = 0;
                for (var label : type.labels()) {
                    position++;
                    request.add(
                            new SystemRowBuilder(4)
                                    .oid(label.oid())
                                    .oid(type.oid())
                                    .real(isRenumbered ? position : label.order())
                                    .text(label.label()));
                }
            }
        }
    }
}
