package dev.mainstay.sql.ddl;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;

/// What a virtual generated column cannot be used for, as in PostgreSQL 18. An index or a foreign
/// key would see only the nulls that the rows hold.
public final class VirtualColumnRules {

    private static final String ONLY_BUILT_IN =
            "Virtual generated columns that make use of user-defined %ss are not yet supported.";

    private VirtualColumnRules() {}

    /// Checks a descriptor that is about to be stored.
    static void checkParts(Relation table, CatalogView catalog) {
        for (var column : table.columns()) {
            if (column.isVirtual()) {
                checkType(column, catalog);
                checkUnused(table, column.number());
            }
        }
    }

    public static void checkType(Column column, CatalogView catalog) {
        var start = "virtual generated column \"" + column.name() + "\" cannot have a ";
        if (catalog.baseOid(column.type()) != column.type()) {
            throw SqlErrors.notSupported(start + "domain type");
        }
        if (CatalogKeys.isUserDefined(column.type())) {
            throw SqlErrors.notSupported(start + "user-defined type")
                    .withDetail(ONLY_BUILT_IN.formatted("type"));
        }
    }

    private static void checkUnused(Relation table, int column) {
        for (var index : table.indexes()) {
            var use =
                    new Relation.Reference(
                            index.oid(), BuiltInObjects.CLASS_RELATION, table.oid(), column);
            if (index.parts().stream().anyMatch(part -> part.column() == column)
                    || index.included().contains(column)
                    || table.references().contains(use)) {
                throw unsupported(
                        index.isPrimary()
                                ? "primary keys"
                                : table.constraintOf(index) != null
                                        ? "unique constraints"
                                        : "indexes");
            }
        }
        for (var constraint : table.constraints()) {
            if (constraint.foreign() != null && constraint.columns().contains(column)) {
                throw unsupported("foreign key constraints");
            }
        }
    }

    private static SqlException unsupported(String objects) {
        return SqlErrors.notSupported(objects + " on virtual generated columns are not supported");
    }

    /// Refuses a user's function or type, which every reader of the table would have to trust.
    public static void checkExpression(Expr expression) {
        boolean isFunction = CatalogKeys.isUserDefined(ExprTree.function(expression));
        if (isFunction || CatalogKeys.isUserDefined(expression.type())) {
            var kind = isFunction ? "function" : "type";
            throw SqlErrors.notSupported("generation expression uses user-defined " + kind)
                    .withDetail(ONLY_BUILT_IN.formatted(kind))
                    .at(expression.location());
        }
        ExprTree.each(expression, VirtualColumnRules::checkExpression);
    }
}
