package dev.mainstay.sql.routine;

import dev.mainstay.sql.analyze.Collations;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.analyze.TypeResolver;
import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Numbers the variables and expressions of one routine, and resolves the variables' types.
final class VariableAllocator {

    private final CatalogView catalog;
    private int slots;
    private int expressions;

    VariableAllocator(CatalogView catalog) {
        this.catalog = catalog;
    }

    int slots() {
        return slots;
    }

    int expressions() {
        return expressions;
    }

    VariableSlot slot(VariableScope names, String name, int type) {
        return slot(names, name, type, -1, false, false);
    }

    VariableSlot slot(
            VariableScope names,
            String name,
            int type,
            int typmod,
            boolean isConstant,
            boolean isNotNull) {
        var slot = new VariableSlot(++slots, name, type, typmod, isConstant, isNotNull);
        names.add(name, slot);
        return slot;
    }

    RoutineExpression expression(String text, VariableScope names) {
        return new RoutineExpression(text, names, expressions++, 0, -1);
    }

    RoutineExpression expression(String text, VariableScope names, int type) {
        return new RoutineExpression(text, names, expressions++, type, -1);
    }

    /// Builds an assignment. For a scalar variable, the expression itself coerces the value.
    Assignment assignment(AssignmentTarget target, String text, VariableScope names) {
        var slot = target.slot();
        boolean isFitted =
                target.isWhole() && !slot.isRecord() && RowTypes.of(catalog, slot.type()) == null;
        var formula =
                isFitted
                        ? new RoutineExpression(
                                text, names, expressions++, slot.type(), slot.typmod())
                        : expression(text, names);
        return new Assignment(target, formula);
    }

    TypeResolver.Resolved type(TypeName written, VariableScope names) {
        if (!written.pctType()) {
            return TypeResolver.resolve(written, catalog);
        }
        var found = type(written.names(), names);
        if (written.arrayBounds().isEmpty()) {
            return found;
        }
        var type = RowTypes.type(catalog, found.type());
        if (type.isArray()) {
            return found;
        }
        if (type.array() == 0) {
            throw SqlErrors.undefinedObject(
                    "could not find array type for data type " + TypeNames.format(type));
        }
        return new TypeResolver.Resolved(type.array(), found.typmod());
    }

    /// Returns the collation that a declaration names or takes over by `%TYPE`, or 0.
    int collation(BlockStep.Declaration declaration, int type, VariableScope names) {
        if (!declaration.collation().isEmpty()) {
            int oid = Collations.find(declaration.collation(), catalog, 0);
            if (CollationCatalog.of(catalog).ofType(type) == 0) {
                throw ObjectErrors.notCollatable(TypeNames.format(RowTypes.type(catalog, type)));
            }
            return oid;
        }
        var written = declaration.type();
        if (written == null || !written.pctType()) {
            return 0;
        }
        var variable = names.find(written.names());
        if (variable != null && variable.length() == written.names().size()) {
            return names.collations().of(variable.slot().number());
        }
        int own = column(written.names()).collation();
        return own == Collation.DEFAULT ? 0 : own;
    }

    /// Resolves `variable%TYPE` or `table.column%TYPE`.
    private TypeResolver.Resolved type(List<String> of, VariableScope names) {
        var variable = names.find(of);
        if (variable != null && variable.length() == of.size()) {
            var slot = variable.slot();
            return new TypeResolver.Resolved(slot.type(), slot.typmod());
        }
        var column = column(of);
        return new TypeResolver.Resolved(column.type(), column.typmod());
    }

    private Column column(List<String> names) {
        if (names.size() < 2) {
            throw SqlErrors.syntax("variable \"" + names.getFirst() + "\" does not exist");
        }
        var table = names.get(names.size() - 2);
        var relation = find(QualifiedName.ofParent(names, catalog).schema(), table);
        if (relation == null) {
            throw ObjectErrors.noRelation(table);
        }
        var column = Shape18.seen(relation, catalog).column(names.getLast());
        if (column == null) {
            throw ObjectErrors.noColumn(names.getLast(), table);
        }
        return column;
    }

    private @Nullable Relation find(@Nullable String schema, String table) {
        var namespace = schema == null ? null : catalog.namespace(schema);
        if (schema != null) {
            return namespace == null ? null : catalog.relation(namespace.oid(), table);
        }
        for (int searched : catalog.searchPath()) {
            var found = catalog.relation(searched, table);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /// Returns true for a domain, whose constraints must be checked even for an initial NULL.
    boolean isDomain(int type) {
        var known = type == Oids.RECORD ? null : catalog.type(type);
        return known != null && known.kind() == TypeKind.DOMAIN;
    }
}
