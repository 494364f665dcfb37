package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.ValueErrors;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.NestedArrayBuilder;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgRecord;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.RecordCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compiles the expressions that build arrays and rows, or take them apart.
final class ArrayAndRowEvaluators {

    private static final int MAX_DIMENSIONS = 6;

    private ArrayAndRowEvaluators() {}

    static Evaluator compile(Expr expression, ExpressionCompiler compiler) {
        return switch (expression) {
            case Expr.ArrayOf array -> array(array, compiler);
            case Expr.Row row -> row(row, compiler);
            case Expr.Subscript subscript -> SubscriptEvaluators.compile(subscript, compiler);
            case Expr.Field field -> field(field, compiler);
            case Expr.FieldStore store -> store(store, compiler);
            default -> throw new AssertionError(expression);
        };
    }

    private static Evaluator array(Expr.ArrayOf array, ExpressionCompiler compiler) {
        var elements = compiler.compile(array.elements());
        var elementType = compiler.type(array.elementType());
        boolean isNested = array.isNested();
        Evaluator built =
                (left, right) -> {
                    @Nullable Object[] values = new @Nullable Object[elements.length];
                    for (int i = 0; i < values.length; i++) {
                        values[i] = elements[i].value(left, right);
                    }
                    return isNested ? nest(elementType, values) : PgArray.of(elementType, values);
                };
        return LazyConstant.areConstant(elements) ? new LazyConstant(built, compiler) : built;
    }

    /// Builds an array from arrays of equal dimensions. If all are NULL or empty the result is
    /// empty; mixing those with others is an error.
    static PgArray nest(PgType elementType, @Nullable Object[] arrays) {
        PgArray first = null;
        int empty = 0;
        var elements = new ArrayList<@Nullable Object>();
        for (var value : arrays) {
            if (!(value instanceof PgArray array) || array.dimensions() == 0) {
                empty++;
                continue;
            }
            if (first == null) {
                first = array;
            }
            if (!Arrays.equals(first.lengths(), array.lengths())
                    || !Arrays.equals(first.lowerBounds(), array.lowerBounds())) {
                throw mismatch();
            }
            elements.addAll(Arrays.asList(array.elements()));
        }
        if (first == null) {
            return PgArray.of(elementType);
        }
        if (empty > 0) {
            throw mismatch();
        }
        int dimensions = first.dimensions() + 1;
        if (dimensions > MAX_DIMENSIONS) {
            throw ValueErrors.tooManyDimensions(dimensions, MAX_DIMENSIONS);
        }
        return new PgArray(
                elementType,
                NestedArrayBuilder.prepend(arrays.length, first.lengths()),
                NestedArrayBuilder.prepend(1, first.lowerBounds()),
                elements.toArray());
    }

    private static SqlException mismatch() {
        return SqlErrors.arraySubscript(
                "multidimensional arrays must have array expressions with matching dimensions");
    }

    private static Evaluator row(Expr.Row row, ExpressionCompiler compiler) {
        var parts = withDroppedFields(row, compiler);
        var fields = compiler.compile(parts);
        var plain = List.copyOf(CallEvaluators.types(parts, compiler));
        var names = names(row, compiler);
        var types = names.size() == plain.size() ? NamedTypes.of(names, plain) : plain;
        int type = row.type();
        return (left, right) -> {
            @Nullable Object[] values = new @Nullable Object[fields.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = fields[i].value(left, right);
            }
            return new PgRecord(type, types, values);
        };
    }

    /// Replaces dropped columns by NULL: stored rows keep their values, which no row value may
    /// show.
    private static List<Expr> withDroppedFields(Expr.Row row, ExpressionCompiler compiler) {
        var parts = new ArrayList<>(row.fields());
        if (compiler.type(row.type()).codec() instanceof RecordCodec(_, var declared, _)
                && declared.size() == parts.size()) {
            for (int i = 0; i < parts.size(); i++) {
                if (declared.get(i).type().oid() == Oids.VOID) {
                    parts.set(i, new Expr.Const(Oids.VOID, -1, null, 0));
                }
            }
        }
        return parts;
    }

    /// Returns the names of the fields. Column aliases do not rename those of a named type.
    private static List<String> names(Expr.Row row, ExpressionCompiler compiler) {
        var type = compiler.type(row.type());
        var relation =
                type.kind() == TypeKind.COMPOSITE
                        ? compiler.execution.catalog().relation(type.relation())
                        : null;
        return relation == null || relation.columns().size() != row.names().size()
                ? row.names()
                : relation.columns().stream()
                        .map(column -> column.isDropped() ? "" : column.name())
                        .toList();
    }

    private static Evaluator field(Expr.Field field, ExpressionCompiler compiler) {
        var row = compiler.compile(field.row());
        int place = field.attribute() - 1;
        // A value may be older than the last column of its table.
        return (left, right) ->
                row.value(left, right) instanceof PgRecord(_, _, var fields, _)
                                && place < fields.length
                        ? fields[place]
                        : null;
    }

    private static Evaluator store(Expr.FieldStore store, ExpressionCompiler compiler) {
        var row = compiler.compile(store.row());
        var types = fieldTypes(compiler.baseType(store.type()), compiler);
        var old = new PlaceholderEvaluator();
        int count = store.values().size();
        var places = new int[count];
        var values = new Evaluator[count];
        for (int i = 0; i < count; i++) {
            places[i] = store.attributes().get(i) - 1;
            values[i] = compiler.compileWith(old, store.values().get(i));
        }
        int type = store.type();
        return (left, right) -> {
            @Nullable Object[] fields = new @Nullable Object[types.size()];
            if (row.value(left, right) instanceof PgRecord(_, _, var present, _)) {
                System.arraycopy(present, 0, fields, 0, Math.min(present.length, fields.length));
            }
            for (int i = 0; i < count; i++) {
                old.content = fields[places[i]];
                fields[places[i]] = values[i].value(left, right);
            }
            return new PgRecord(type, types, fields);
        };
    }

    private static List<PgType> fieldTypes(PgType composite, ExpressionCompiler compiler) {
        var relation = compiler.execution.catalog().relation(composite.relation());
        if (relation == null) {
            throw SqlErrors.wrongObjectType("type " + composite.name() + " is not composite");
        }
        var types = new ArrayList<PgType>();
        for (var column : relation.columns()) {
            types.add(compiler.type(column.isDropped() ? Oids.VOID : column.type()));
        }
        return List.copyOf(types);
    }
}
