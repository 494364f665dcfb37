package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.type.Oids;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `pg_attribute`: the columns of relations and of indexes, dropped ones and system columns too.
final class AttributeTable {

    private static final int RELATION = 1;
    private static final int NAME = 2;

    private static final List<String> SYSTEM_NAMES =
            List.of("ctid", "xmin", "cmin", "xmax", "cmax", "tableoid");

    private static final int[] SYSTEM_TYPES = {
        Oids.TID, Oids.XID, Oids.CID, Oids.XID, Oids.CID, Oids.OID
    };

    /// The column settings that have their own column in `pg_attribute`, and so are not in
    /// `attoptions`.
    private static final Set<String> OWN_COLUMNS = Set.of("statistics", "storage", "compression");

    private AttributeTable() {}

    static void read(SystemScan request) {
        var pinned = request.oid(RELATION);
        if (pinned == null) {
            request.relations()
                    .forEach(relation -> {
                        relation(request, relation);
                        relation.indexes().forEach(i -> index(request, relation, i));
                    });
            return;
        }
        var relation = request.catalog().relation(pinned);
        if (relation != null) {
            relation(request, relation);
            return;
        }
        var table = request.catalog().tableOfIndex(pinned);
        var index = table == null ? null : table.index(pinned);
        if (table != null && index != null) {
            index(request, table, index);
        }
    }

    private static void relation(SystemScan request, Relation relation) {
        RelationKind kind = relation.kind();
        if (kind.isTable()
                || kind == RelationKind.MATERIALIZED_VIEW
                || kind == RelationKind.SEQUENCE) {
            for (int i = SYSTEM_NAMES.size() - 1; i >= 0; i--) {
                system(request, relation, i);
            }
        }
        for (var column : request.columns(relation)) {
            var name = name(column);
            if (request.wants(NAME, name)) {
                column(request, relation, column, name);
            }
        }
    }

    /// Returns whether a column has a row in `pg_attrdef`. The store fills some columns of `ha.kv`,
    /// whose descriptors have an expression only so that statements cannot set them.
    static boolean showsDefault(Relation relation, Column column) {
        return column.defaultText() != null
                && !column.isDropped()
                && relation.oid() != BuiltInObjects.ETCD_KEYS;
    }

    static String name(Column column) {
        return column.isDropped()
                ? "........pg.dropped." + column.number() + "........"
                : column.name();
    }

    private static void system(SystemScan request, Relation relation, int at) {
        if (request.wants(NAME, SYSTEM_NAMES.get(at))) {
            var cells = start(request, relation.oid(), SYSTEM_NAMES.get(at), SYSTEM_TYPES[at]);
            cells.int4(0);
            shape(request, cells, SYSTEM_TYPES[at], -1 - at, 0, -1, Map.of());
            request.add(
                    cells.flag(true)
                            .flag(false)
                            .flag(false)
                            .text("")
                            .text("")
                            .flag(false)
                            .flag(true)
                            .int4(0)
                            .oid(0)
                            .nulls(5));
        }
    }

    private static SystemRowBuilder start(SystemScan request, int relation, String name, int type) {
        assert request.pins() != null;
        return new SystemRowBuilder(27).oid(relation).text(name).oid(type);
    }

    /// Adds the columns from `attlen` to `attcompression`.
    private static void shape(
            SystemScan request,
            SystemRowBuilder cells,
            int type,
            int number,
            int dimensions,
            int typmod,
            Map<String, String> settings) {
        var storage = settings.getOrDefault("storage", "");
        var typeStorage = TypeStorage.of(type, request.catalog());
        cells.int2(typeStorage.length())
                .int2(number)
                .int4(dimensions)
                .int4(-1)
                .int4(typmod)
                .flag(typeStorage.isByValue())
                .letter(typeStorage.align())
                .letter(storage.isEmpty() ? typeStorage.storage() : storage.charAt(0));
        // Earlier versions stored any word, for any type.
        var method = typeStorage.storage() == 'p' ? "" : settings.getOrDefault("compression", "");
        cells.letter(method.equals("pglz") || method.equals("lz4") ? method.charAt(0) : 0);
    }

    private static void column(SystemScan request, Relation relation, Column column, String name) {
        var catalog = request.catalog();
        var settings = new LinkedHashMap<>(column.settings());
        var statistics = settings.getOrDefault("statistics", column.isDropped() ? "0" : "-1");
        settings.keySet().removeAll(OWN_COLUMNS);
        var cells = start(request, relation.oid(), name, column.isDropped() ? 0 : column.type());
        int target = Integer.parseInt(statistics);
        cells.int4(target);
        shape(
                request,
                cells,
                column.type(),
                column.number(),
                column.dimensions(),
                Math.max(-1, column.typmod()),
                column.settings());
        var missing = column.isDropped() ? null : column.missing();
        var identity =
                catalog.hasShape18()
                        ? InheritanceTree.identity(catalog, relation, column)
                        : column.identity();
        cells.flag(catalog.hasShape18() ? column.rejectsNull() : column.isNotNull())
                .flag(showsDefault(relation, column))
                .flag(missing != null)
                .letter(identity.letter())
                .letter(
                        column.isGenerated() && showsDefault(relation, column)
                                ? (column.isVirtual() ? 'v' : 's')
                                : 0)
                .flag(column.isDropped())
                .flag(!relation.inheritance().inheritedOnly().contains(column.number()))
                .int4(
                        column.isDropped()
                                ? 0
                                : InheritanceTree.columnSources(catalog, relation, name))
                .oid(column.collation())
                .value(AclItems.ofColumn(relation, column.number(), catalog))
                .textArray(RelationTables.options(settings))
                .nulls(1);
        request.add(
                cells.anyArray(
                                catalog.type(column.type()),
                                missing == null ? List.of() : List.of(missing))
                        .value(target < 0 || column.isDropped() ? null : target));
    }

    private static void index(SystemScan request, Relation table, Index index) {
        int number = 0;
        for (var part : index.parts()) {
            number++;
            int typmod = part.column() == 0 ? -1 : table.column(part.column()).typmod();
            indexColumn(request, table, index, number, part.type(), typmod, part.collation());
        }
        for (int included : index.included()) {
            number++;
            var column = table.column(included);
            indexColumn(request, table, index, number, column.type(), column.typmod(), 0);
        }
    }

    private static void indexColumn(
            SystemScan request,
            Relation table,
            Index index,
            int number,
            int type,
            int typmod,
            int collation) {
        var name = IndexColumns.names(table, index).get(number - 1);
        if (!request.wants(NAME, name)) {
            return;
        }
        var cells = start(request, index.oid(), name, type).int4(-1);
        shape(request, cells, type, number, 0, typmod, Map.of());
        request.add(
                cells.flag(false)
                        .flag(false)
                        .flag(false)
                        .text("")
                        .text("")
                        .flag(false)
                        .flag(true)
                        .int4(0)
                        .oid(collation)
                        .nulls(5));
    }
}
