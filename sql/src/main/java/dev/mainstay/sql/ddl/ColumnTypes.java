package dev.mainstay.sql.ddl;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;

/// Checks that a column's type can be stored: it is no pseudo-type, and does not contain itself.
final class ColumnTypes {

    private final DdlStatement ddl;

    /// The row type of the table or composite type that gets the column; 0 if it is new.
    private final int rowType;

    ColumnTypes(DdlStatement ddl, int rowType) {
        this.ddl = ddl;
        this.rowType = rowType;
    }

    void check(String column, int oid) {
        var type = ddl.view().type(oid);
        if (type == null) {
            return;
        }
        switch (type.kind()) {
            case PSEUDO ->
                    throw DdlErrors.invalidTable(
                            "column \"%s\" has pseudo-type %s"
                                    .formatted(column, new StoredSqlWriter(ddl).typeName(oid)));
            case DOMAIN -> check(column, type.base());
            case COMPOSITE -> checkParts(oid, type.relation());
            default -> {
                if (type.isArray()) {
                    check(column, type.element());
                }
            }
        }
    }

    private void checkParts(int oid, int relation) {
        if (oid == rowType) {
            throw new SqlException(
                    SqlState.INVALID_TABLE_DEFINITION,
                    "composite type %s cannot be made a member of itself"
                            .formatted(new StoredSqlWriter(ddl).typeName(oid)));
        }
        var parts = ddl.view().relation(relation);
        if (rowType == 0 || parts == null) {
            return;
        }
        for (var part : parts.columns()) {
            if (!part.isDropped()) {
                check(part.name(), part.type());
            }
        }
    }
}
