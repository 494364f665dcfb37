package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.stream.IntStream;

/// Finds stored columns that contain values of a type. Such a column keeps the type's relation from
/// changing its columns.
public final class RowTypeUsers {

    private final DdlStatement ddl;
    private final int rowType;

    public RowTypeUsers(DdlStatement ddl, int rowType) {
        this.ddl = ddl;
        this.rowType = rowType;
    }

    /// Throws 0A000 if a stored column uses the relation's row type.
    public void check(RelationDraft relation) {
        if (rowType == 0) {
            return;
        }
        for (var other : ddl.view().relationsUsingType(rowType)) {
            if (other.storage() == 0 || other.sequence() != null) {
                continue;
            }
            for (var column : other.columns()) {
                if (isUsedBy(column)) {
                    throw refusal(relation, other.name() + "." + column.name());
                }
            }
        }
    }

    /// Lets stored values of the relation's row type lack a column that is being added. Throws
    /// 0A000 if the column has a default, as PostgreSQL does, or if such values are keys of an
    /// index.
    public void prepareNewColumn(RelationDraft relation) {
        var added = relation.columns.getLast();
        for (var other :
                rowType == 0 ? List.<Relation>of() : ddl.view().relationsUsingType(rowType)) {
            for (var column : other.storage() == 0 ? List.<Column>of() : other.columns()) {
                if (!isUsedBy(column)) {
                    continue;
                }
                if (added.defaultText() != null || added.isNotNull() || column.missing() != null) {
                    throw refusal(relation, other.name() + "." + column.name());
                }
                relation.flags = relation.flags.withShortValues();
            }
            for (var index : other.indexes()) {
                if (index.parts().stream().anyMatch(part -> uses(part.type()))) {
                    throw refusal(relation, other.name() + "." + index.name());
                }
            }
        }
    }

    /// Returns whether the column contains values of the type at any depth. The type need not be a
    /// row type.
    public boolean isUsedBy(Column column) {
        return !column.isDropped() && uses(column.type());
    }

    private static SqlException refusal(RelationDraft relation, String column) {
        boolean isType = relation.kind == RelationKind.COMPOSITE_TYPE;
        return SqlErrors.notSupported(
                "cannot alter %s \"%s\" because column \"%s\" uses %s"
                        .formatted(
                                isType ? "type" : "table",
                                relation.name,
                                column,
                                isType ? "it" : "its row type"));
    }

    private boolean uses(int oid) {
        if (oid == rowType) {
            return true;
        }
        var type = ddl.view().type(oid);
        return type != null && uses(type);
    }

    private boolean uses(PgType type) {
        return type.kind() == TypeKind.DOMAIN
                ? uses(type.base())
                : parts(type).anyMatch(this::uses);
    }

    /// Returns the type of an array's elements, or the types of a row's fields.
    private IntStream parts(PgType type) {
        Interrupts.check();
        if (type.isArray()) {
            return IntStream.of(type.element());
        }
        var row = type.kind() == TypeKind.COMPOSITE ? ddl.view().relation(type.relation()) : null;
        return row == null
                ? IntStream.empty()
                : row.columns().stream().filter(field -> !field.isDropped()).mapToInt(Column::type);
    }
}
