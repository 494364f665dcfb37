package dev.mainstay.sql.ddl;

import dev.mainstay.sql.analyze.Collations;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.system.TypeStorage;
import dev.mainstay.sql.type.Nesting;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Checks that a column's type can be stored: it is no pseudo-type, does not contain itself, and
/// does not nest too deeply. Also resolves the collation of a type.
public final class ColumnTypes {

    private final DdlStatement ddl;

    /// The row type of the table or composite type that gets the column; 0 if it is new.
    private final int rowType;

    /// The types that have been checked, with their depths.
    private final Map<Integer, Integer> depths = new HashMap<>();

    /// Only the column itself is refused for a pseudo-type, which some system tables have.
    private int enclosingRows;

    public ColumnTypes(DdlStatement ddl, int rowType) {
        this.ddl = ddl;
        this.rowType = rowType;
    }

    public void check(String column, int oid) {
        int depth = depth(column, oid);
        if (depth == 0) {
            return;
        }
        Nesting.TYPE.check(depth + 1);
        if (rowType != 0) {
            // The types that contain the row type become deeper too.
            depths.put(rowType, depth + 1);
            for (var user : ddl.view().relationsUsingType(rowType)) {
                Nesting.TYPE.check(depth(column, user.rowType()));
            }
        }
    }

    /// Returns how many composite types, arrays and domains nest in a type, itself included.
    private int depth(String column, int oid) {
        var known = depths.get(oid);
        var type = ddl.view().type(oid);
        if (known != null || type == null) {
            return known == null ? 0 : known;
        }
        int depth =
                switch (type.kind()) {
                    case PSEUDO -> pseudoType(column, oid);
                    case DOMAIN -> 1 + depth(column, type.base());
                    case COMPOSITE -> 1 + depthOfParts(oid, type.relation());
                    default -> type.isArray() ? 1 + depth(column, type.element()) : 0;
                };
        depths.put(oid, depth);
        return depth;
    }

    private int pseudoType(String column, int oid) {
        if (enclosingRows > 0) {
            return 0;
        }
        throw SqlErrors.invalidTable(
                "column \"%s\" has pseudo-type %s"
                        .formatted(column, new StoredSqlWriter(ddl).typeName(oid)));
    }

    private int depthOfParts(int oid, int relation) {
        if (oid == rowType) {
            throw SqlErrors.invalidTable(
                    "composite type %s cannot be made a member of itself"
                            .formatted(new StoredSqlWriter(ddl).typeName(oid)));
        }
        var parts = ddl.view().relation(relation);
        int deepest = 0;
        enclosingRows++;
        for (var part : parts == null ? List.<Column>of() : parts.columns()) {
            if (!part.isDropped()) {
                deepest = Math.max(deepest, depth(part.name(), part.type()));
            }
        }
        enclosingRows--;
        return deepest;
    }

    /// Resolves the COLLATE clause of a column, domain or index key of this type.
    public static int collation(DdlStatement ddl, int type, List<String> name, int location) {
        int found = findCollation(ddl, name, location);
        if (TypeStorage.of(type, ddl.view()).collation() == 0) {
            throw ObjectErrors.notCollatable(new StoredSqlWriter(ddl).typeName(type)).at(location);
        }
        return found;
    }

    /// Returns the oid of a collation. Throws 42704, or 42501 if the user may not use its schema.
    public static int findCollation(DdlStatement ddl, List<String> name, int location) {
        var schema = QualifiedName.of(name, ddl.view()).schema();
        var namespace = schema == null ? null : ddl.view().namespace(schema);
        if (namespace != null) {
            ddl.analyzer().schemas().accept(namespace.oid());
        }
        return Collations.find(name, ddl.view(), location);
    }
}
