package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.AArrayExpr;
import dev.mainstay.sql.ast.Expression.Indirection;
import dev.mainstay.sql.ast.Expression.Indirection.AIndices;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes ARRAY[…], casts, subscripts and field selections.
final class ArrayAndFieldAnalyzer {

    /// `substr(text, integer, integer)`.
    private static final int SUBSTR = 877;

    private ArrayAndFieldAnalyzer() {}

    static Expr cast(QueryScope scope, Expression.TypeCast cast) {
        var analysis = scope.analysis;
        var target = TypeResolver.resolve(cast.typeName(), analysis.catalog, analysis.searchPath);
        analysis.reportSchema(QualifiedName.of(cast.typeName().names(), analysis.catalog).schema());
        var types = analysis.types;
        int element = types.baseElement(target.type());
        // A cast of ARRAY[…] passes the target type down to the elements.
        var argument =
                cast.arg() instanceof AArrayExpr array && element != 0
                        ? array(
                                scope,
                                array,
                                types.base(target.type()),
                                element,
                                types.baseTypmod(target.type(), target.typmod()))
                        : ExpressionAnalyzer.analyze(scope, cast.arg());
        int location = cast.location() >= 0 ? cast.location() : cast.typeName().location();
        var mode = CoercionMode.explicit(location + 1);
        var result = analysis.coercions.toTarget(argument, target.type(), target.typmod(), mode);
        if (result == null) {
            throw analysis.coercions
                    .cannotCast(argument.type(), target.type())
                    .at(mode.errorPosition(argument));
        }
        return result;
    }

    static Expr array(QueryScope scope, AArrayExpr array) {
        return array(scope, array, 0, 0, -1);
    }

    /// @param arrayType the target type of an enclosing cast, or 0
    private static Expr array(
            QueryScope scope, AArrayExpr array, int arrayType, int elementType, int typmod) {
        var types = scope.analysis.types;
        var elements = new ArrayList<Expr>(array.elements().size());
        boolean isNested = false;
        for (var item : array.elements()) {
            Expr element;
            if (item instanceof AArrayExpr inner) {
                element = array(scope, inner, arrayType, elementType, typmod);
                isNested = true;
            } else {
                element = ExpressionAnalyzer.analyze(scope, item);
                isNested |= element.type() != Oids.UNKNOWN && types.element(element.type()) != 0;
            }
            elements.add(element);
        }
        int location = array.location() + 1;
        if (arrayType != 0) {
            int wanted = isNested ? arrayType : elementType;
            return new Expr.ArrayOf(
                    arrayType,
                    elementType,
                    isNested,
                    castAll(scope, elements, wanted, typmod),
                    location);
        }
        if (elements.isEmpty()) {
            throw new SqlException(
                            SqlState.INDETERMINATE_DATATYPE, "cannot determine type of empty array")
                    .withHint(
                            "Explicitly cast to the desired type, for example ARRAY[]::integer[].")
                    .at(location);
        }
        int common = scope.analysis.commonType.of(elements, "ARRAY");
        int type = isNested ? common : types.arrayOf(common);
        int element = isNested ? types.element(common) : common;
        if (type == 0 || element == 0) {
            throw SqlErrors.undefinedObject(
                            "could not find %s type for data type %s"
                                    .formatted(isNested ? "element" : "array", types.name(common)))
                    .at(location);
        }
        return new Expr.ArrayOf(
                type,
                element,
                isNested,
                scope.analysis.commonType.coerce(elements, common, "ARRAY"),
                location);
    }

    private static List<Expr> castAll(QueryScope scope, List<Expr> elements, int type, int typmod) {
        var coercions = scope.analysis.coercions;
        var cast = new ArrayList<Expr>(elements.size());
        for (var element : elements) {
            var converted = coercions.toTarget(element, type, typmod, CoercionMode.explicit(0));
            if (converted == null) {
                throw coercions.cannotCast(element.type(), type).at(ExprLocations.of(element));
            }
            cast.add(converted);
        }
        return cast;
    }

    static Expr indirection(QueryScope scope, Expression.AIndirection indirection) {
        var result = ExpressionAnalyzer.analyze(scope, indirection.arg());
        int location = indirection.location() + 1;
        var indices = new ArrayList<AIndices>();
        for (var step : indirection.indirection()) {
            switch (step) {
                case AIndices index -> indices.add(index);
                case Indirection.Star _ ->
                        throw SqlErrors.notSupported(
                                        "row expansion via \"*\" is not supported here")
                                .at(location);
                case Indirection.Field(var name) -> {
                    if (!indices.isEmpty()) {
                        result = subscript(scope, result, indices, null);
                        indices.clear();
                    }
                    var field = FunctionCallAnalyzer.ofRow(scope, name, result, location);
                    if (field == null) {
                        throw ColumnReferences.missingField(scope, result, name, location);
                    }
                    result = field;
                }
            }
        }
        return indices.isEmpty() ? result : subscript(scope, result, indices, null);
    }

    /// Analyzes `container[…]`. With `value`, returns the container after the assignment.
    static Expr subscript(
            QueryScope scope, Expr container, List<AIndices> indices, @Nullable Expr value) {
        var types = scope.analysis.types;
        int type = containerType(types, container.type());
        boolean isSlice = indices.stream().anyMatch(AIndices::isSlice);
        if (type == Oids.JSONB) {
            return JsonSubscriptAnalyzer.of(scope, container, indices, isSlice, value);
        }
        if (type == Oids.HSTORE) {
            return HstoreSubscriptAnalyzer.of(scope, container, indices, value);
        }
        if (type == Oids.NAME && value == null && indices.size() == 1 && !isSlice) {
            return letter(scope, container, indices.getFirst());
        }
        int element = types.element(type);
        if (element == 0) {
            if (types.type(type).element() != 0) {
                throw SqlException.unsupported("subscripts of type " + types.name(type))
                        .at(ExprLocations.of(container));
            }
            throw SqlErrors.typeMismatch(
                            "cannot subscript type %s because it does not support subscripting"
                                    .formatted(types.name(container.type())))
                    .at(ExprLocations.of(container));
        }
        if (indices.size() > 6) {
            throw SqlErrors.limitExceeded(
                    "number of array dimensions (%d) exceeds the maximum allowed (6)"
                            .formatted(indices.size()));
        }
        var upper = new ArrayList<@Nullable Expr>();
        var lower = new ArrayList<@Nullable Expr>();
        for (var index : indices) {
            if (isSlice) {
                lower.add(
                        index.isSlice()
                                ? bound(scope, index.lidx())
                                : new Expr.Const(Oids.INT4, -1, 1, 0));
            }
            upper.add(bound(scope, index.uidx()));
        }
        int result = value != null || isSlice ? type : element;
        return new Expr.Subscript(
                container,
                upper,
                lower,
                isSlice,
                value,
                result,
                types.baseTypmod(container.type(), container.typmod()),
                ExprLocations.of(container));
    }

    /// Analyzes a subscript of the type `name`: `name[0]` is the first character, as a "char".
    private static Expr letter(QueryScope scope, Expr name, AIndices index) {
        var place = bound(scope, index.uidx());
        if (place == null) {
            throw new AssertionError(index);
        }
        var coercions = scope.analysis.coercions;
        var mode = CoercionMode.explicit(ExprLocations.of(name));
        var next =
                scope.analysis.operators.call(
                        List.of("+"), place, new Expr.Const(Oids.INT4, -1, 1, 0), 0);
        var letter =
                new Expr.FunctionCall(
                        SUBSTR,
                        Oids.TEXT,
                        -1,
                        Expr.Form.CALL,
                        List.of(
                                coercions.toType(name, Oids.TEXT, -1, mode),
                                next,
                                new Expr.Const(Oids.INT4, -1, 1, 0)),
                        ExprLocations.of(name));
        return coercions.toType(letter, Oids.INTERNAL_CHAR, -1, mode);
    }

    static int containerType(TypeCatalog types, int type) {
        return switch (types.base(type)) {
            case Oids.INT2VECTOR -> Oids.INT2_ARRAY;
            case Oids.OIDVECTOR -> Oids.OID_ARRAY;
            default -> types.base(type);
        };
    }

    private static @Nullable Expr bound(QueryScope scope, @Nullable Expression index) {
        if (index == null) {
            return null;
        }
        var value = ExpressionAnalyzer.analyze(scope, index);
        var coerced =
                scope.analysis.coercions.toTarget(value, Oids.INT4, -1, CoercionMode.assignment(0));
        if (coerced == null) {
            throw SqlErrors.typeMismatch("array subscript must have type integer")
                    .at(ExprLocations.of(value));
        }
        return coerced;
    }
}
