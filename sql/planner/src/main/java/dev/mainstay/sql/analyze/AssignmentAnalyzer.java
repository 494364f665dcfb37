package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.Expression.Indirection.AIndices;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import java.util.ArrayList;
import java.util.List;

/// Analyzes assignments to a column, or to an element or a field of it, and coerces the values.
/// PostgreSQL: `transformAssignedExpr`.
final class AssignmentAnalyzer {

    /// A column to write, or a part of it.
    ///
    /// @param steps the subscripts and fields after the column's name
    /// @param location counted from 1
    record ColumnTarget(int attribute, String name, List<Indirection> steps, int location) {}

    private AssignmentAnalyzer() {}

    /// Returns the new value of the whole column.
    ///
    /// @param present the column's old value, which an assignment to a part needs
    static Expr assign(
            QueryScope scope,
            TargetTables.WriteTarget table,
            ColumnTarget place,
            Expr value,
            Expr present) {
        var column = table.column(place.attribute());
        if (value instanceof Expr.Default(_, _, int location)) {
            if (!place.steps().isEmpty()) {
                var part =
                        place.steps().getFirst() instanceof AIndices
                                ? "an array element"
                                : "a subfield";
                throw SqlErrors.notSupported("cannot set " + part + " to DEFAULT")
                        .at(place.location());
            }
            return new Expr.Default(column.type(), column.typmod(), location);
        }
        if (!place.steps().isEmpty()) {
            return inside(
                    scope,
                    present,
                    new Slot(place.name(), column.type(), column.typmod()),
                    place.steps(),
                    value,
                    place.location(),
                    false);
        }
        var coerced =
                scope.analysis.coercions.toTarget(
                        value, column.type(), column.typmod(), CoercionMode.assignment(0));
        if (coerced == null) {
            throw mismatch(scope, "column", column.name(), column.type(), value)
                    .at(ExprLocations.of(value));
        }
        return coerced;
    }

    /// Returns true if the expression assigns to an element or a field.
    static boolean isStore(Expr expression) {
        return switch (expression) {
            case Expr.FieldStore _ -> true;
            case Expr.Subscript subscript -> subscript.value() != null;
            case Expr.CoerceToDomain domain -> isStore(domain.argument());
            default -> false;
        };
    }

    /// Returns the assigned value, without the element and field assignments around it.
    static Expr stored(Expr assigned) {
        return switch (assigned) {
            case Expr.FieldStore store -> stored(store.values().getFirst());
            case Expr.Subscript store when store.value() != null -> stored(store.value());
            case Expr.CoerceToDomain domain when isStore(domain) -> stored(domain.argument());
            default -> assigned;
        };
    }

    /// Returns the new value of a variable after `value` is assigned to a part of it.
    static Expr store(
            QueryScope scope, Expr container, String name, List<Indirection> steps, Expr value) {
        var slot = new Slot(name, container.type(), container.typmod());
        return inside(scope, container, slot, steps, value, 0, false);
    }

    /// The name and type of the column, element or field being assigned.
    private record Slot(String name, int type, int typmod) {}

    private static SqlException mismatch(
            QueryScope scope, String what, String name, int type, Expr value) {
        var types = scope.analysis.types;
        return SqlErrors.typeMismatch(
                        "%s \"%s\" is of type %s but expression is of type %s"
                                .formatted(what, name, types.name(type), types.name(value.type())))
                .withHint("You will need to rewrite or cast the expression.");
    }

    /// Returns `container` with `value` assigned to the part that `steps` select.
    private static Expr inside(
            QueryScope scope,
            Expr container,
            Slot slot,
            List<Indirection> steps,
            Expr value,
            int location,
            boolean isElement) {
        if (steps.isEmpty()) {
            return last(scope, slot, value, location, isElement);
        }
        if (steps.getFirst() instanceof AIndices) {
            return element(scope, container, slot, steps, value, location);
        }
        if (!(steps.getFirst() instanceof Indirection.Field(var name))) {
            throw SqlErrors.notSupported("row expansion via \"*\" is not supported here")
                    .at(location);
        }
        return field(scope, container, slot, name, steps, value, location);
    }

    /// Returns a placeholder for the old value of the element or field that is being assigned. It
    /// includes the statement's earlier assignments to the same column.
    private static Expr oldPart(int type, int typmod) {
        return new Expr.CaseValue(type, typmod);
    }

    private static Expr last(
            QueryScope scope, Slot slot, Expr value, int location, boolean isElement) {
        var coerced =
                scope.analysis.coercions.toTarget(
                        value, slot.type(), slot.typmod(), CoercionMode.assignment(0));
        if (coerced == null) {
            var types = scope.analysis.types;
            throw (isElement
                            ? SqlErrors.typeMismatch(
                                            ("subscripted assignment to \"%s\" requires type %s but"
                                                            + " expression is of type %s")
                                                    .formatted(
                                                            slot.name(),
                                                            types.name(slot.type()),
                                                            types.name(value.type())))
                                    .withHint("You will need to rewrite or cast the expression.")
                            : mismatch(scope, "subfield", slot.name(), slot.type(), value))
                    .at(location);
        }
        return coerced;
    }

    private static Expr element(
            QueryScope scope,
            Expr container,
            Slot slot,
            List<Indirection> steps,
            Expr value,
            int location) {
        var indices = new ArrayList<AIndices>();
        for (var step : steps) {
            if (!(step instanceof AIndices index)) {
                break;
            }
            indices.add(index);
        }
        var rest = steps.subList(indices.size(), steps.size());
        var types = scope.analysis.types;
        int base = ArrayAndFieldAnalyzer.containerType(types, slot.type());
        // Analyzing the subscripts as a read yields the type of the element or slice.
        var read =
                (Expr.Subscript) ArrayAndFieldAnalyzer.subscript(scope, container, indices, null);
        int typmod = types.baseTypmod(slot.type(), slot.typmod());
        var inner =
                inside(
                        scope,
                        oldPart(read.type(), typmod),
                        new Slot(slot.name(), read.type(), typmod),
                        rest,
                        value,
                        location,
                        rest.isEmpty());
        var stored =
                new Expr.Subscript(
                        container,
                        read.upper(),
                        read.lower(),
                        read.isSlice(),
                        inner,
                        base,
                        typmod,
                        location);
        return backToDomain(scope, stored, slot, location);
    }

    private static Expr field(
            QueryScope scope,
            Expr container,
            Slot slot,
            String name,
            List<Indirection> steps,
            Expr value,
            int location) {
        var types = scope.analysis.types;
        if (!types.isComposite(slot.type())) {
            throw SqlErrors.typeMismatch(
                            ("cannot assign to field \"%s\" of column \"%s\" because its type %s is"
                                            + " not a composite type")
                                    .formatted(name, slot.name(), types.name(slot.type())))
                    .at(location);
        }
        var fields = RowFieldLookup.ofType(scope.analysis, slot.type());
        for (int i = 0; fields != null && i < fields.size(); i++) {
            var field = fields.get(i);
            if (field.name().equals(name)) {

                var inner =
                        inside(
                                scope,
                                oldPart(field.type(), field.typmod()),
                                new Slot(name, field.type(), field.typmod()),
                                steps.subList(1, steps.size()),
                                value,
                                location,
                                false);
                var stored =
                        new Expr.FieldStore(
                                container, List.of(inner), List.of(i + 1), types.base(slot.type()));
                return backToDomain(scope, stored, slot, location);
            }
        }
        throw SqlErrors.undefinedColumn(
                        ("cannot assign to field \"%s\" of column \"%s\" because there is no such"
                                        + " column in data type %s")
                                .formatted(name, slot.name(), types.name(slot.type())))
                .at(location);
    }

    private static Expr backToDomain(QueryScope scope, Expr stored, Slot slot, int location) {
        return stored.type() == slot.type()
                ? stored
                : scope.analysis.coercions.toType(
                        stored, slot.type(), slot.typmod(), CoercionMode.assignment(location));
    }
}
