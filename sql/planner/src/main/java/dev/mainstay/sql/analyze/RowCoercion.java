package dev.mainstay.sql.analyze;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.Shape18;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Casts a `record` to a composite type, field by field. The record is a ROW(…), or the whole row
/// of a subquery, join or function.
final class RowCoercion {

    private RowCoercion() {}

    static Expr toComposite(AnalysisState analysis, Expr row, int target, CoercionMode mode) {
        var coercions = analysis.coercions;
        var types = analysis.types;
        var fields = fields(analysis, row);
        if (fields == null) {
            throw coercions.cannotCast(Oids.RECORD, target).at(mode.errorPosition(row));
        }
        int base = types.base(target);
        var relation = analysis.catalog.relation(types.type(base).relation());
        if (relation == null) {
            throw coercions.cannotCast(Oids.RECORD, target).at(mode.errorPosition(row));
        }
        var converted = new ArrayList<Expr>();
        var names = new ArrayList<String>();
        int next = 0;
        for (var column : relation.columns()) {
            names.add(column.isDropped() ? "" : column.name());
            if (column.isDropped()) {
                converted.add(new Expr.Const(Oids.VOID, -1, null, 0));
                continue;
            }
            if (next == fields.size()) {
                throw mismatch(analysis, target, row, mode, "Input has too few columns.");
            }
            var field = fields.get(next++);
            var value =
                    coercions.toTarget(
                            field,
                            column.type(),
                            column.typmod(),
                            new CoercionMode(mode.context(), Expr.Form.IMPLICIT_CAST, 0));
            if (value == null) {
                throw mismatch(
                        analysis,
                        target,
                        field,
                        mode,
                        "Cannot cast type %s to %s in column %d."
                                .formatted(
                                        types.name(field.type()), types.name(column.type()), next));
            }
            converted.add(value);
        }
        if (next != fields.size()) {
            throw mismatch(analysis, target, row, mode, "Input has too many columns.");
        }
        Expr result = new Expr.Row(base, List.copyOf(converted), names, ExprLocations.of(row));
        return base == target
                ? result
                : new Expr.CoerceToDomain(result, target, -1, mode.form(), mode.location());
    }

    /// Returns whether a type is the row type of a descendant of the table that has the type
    /// `target`, or of the same system relation in the other shape.
    static boolean inherits(AnalysisState analysis, int source, int target) {
        var table = analysis.catalog.relationOfType(source);
        if (table != null && (Types.isOfVariant(source) || Types.isOfVariant(target))) {
            var other = analysis.catalog.relationOfType(target);
            return other != null
                    && other.rowType() == target
                    && source != target
                    && Shape18.shownOid(other.oid()) == Shape18.shownOid(table.oid());
        }
        return table != null
                && InheritanceTree.parents(analysis.catalog, table).stream()
                        .anyMatch(parent ->
                                parent.rowType() == target
                                        || inherits(analysis, parent.rowType(), target));
    }

    /// Converts the row of a child to that of an ancestor; PostgreSQL's `ConvertRowtypeExpr`.
    static Expr toParent(AnalysisState analysis, Expr row, int target) {
        if (new Mutability(analysis.catalog).isVolatile(row)) {
            throw SqlException.unsupported(
                    "casting the result of a volatile function to the row type of a parent");
        }
        var parent = requireNonNull(analysis.catalog.relationOfType(target));
        var child = requireNonNull(analysis.catalog.relationOfType(row.type()));
        var fields =
                parent.columns().stream()
                        .map(column -> field(analysis, row, child, column))
                        .toList();
        var names =
                parent.columns().stream()
                        .map(column -> column.isDropped() ? "" : column.name())
                        .toList();
        var isNull =
                new Expr.When(
                        new Expr.NullTest(row, false, false, 0),
                        new Expr.Const(target, -1, null, 0));
        return new Expr.Case(
                null,
                List.of(isNull),
                new Expr.Row(target, fields, names, 0),
                target,
                ExprLocations.of(row));
    }

    /// Returns the field of a row that has a column's name. Only a system relation in the other
    /// shape can lack the field, which gives NULL, or have it with another type.
    private static Expr field(AnalysisState analysis, Expr row, Relation table, Column wanted) {
        if (wanted.isDropped()) {
            return new Expr.Const(Oids.VOID, -1, null, 0);
        }
        var own = table.column(wanted.name());
        var field =
                own == null ? null : new Expr.Field(row, own.number(), own.type(), own.typmod(), 0);
        var value =
                field == null || field.type() == wanted.type()
                        ? field
                        : analysis.coercions.toTarget(
                                field, wanted.type(), -1, CoercionMode.assignment(0));
        return value == null ? new Expr.Const(wanted.type(), -1, null, 0) : value;
    }

    /// Returns the fields of a record, or null if they are known only at run time.
    private static @Nullable List<Expr> fields(AnalysisState analysis, Expr row) {
        if (row instanceof Expr.Row written) {
            return written.fields();
        }
        var item = analysis.wholeRows.get(row);
        if (item == null || !(row instanceof Expr.Var variable)) {
            return null;
        }
        var fields = new ArrayList<Expr>();
        for (var column : item.columns()) {
            fields.add(ColumnLookup.variable(column, variable.levelsUp(), variable.location()));
        }
        return fields;
    }

    private static SqlException mismatch(
            AnalysisState analysis, int target, Expr about, CoercionMode mode, String detail) {
        return analysis.coercions
                .cannotCast(Oids.RECORD, target)
                .withDetail(detail)
                .at(mode.errorPosition(about));
    }
}
