package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Hstore;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.UnreadValue;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compiles reads and assignments of array and hstore subscripts. [JsonSubscriptEvaluators] handles
/// jsonb.
final class SubscriptEvaluators {

    private SubscriptEvaluators() {}

    static Evaluator compile(Expr.Subscript subscript, ExpressionCompiler compiler) {
        var container = compiler.compile(subscript.container());
        if (compiler.baseType(subscript.container().type()).oid() == Oids.JSONB) {
            return JsonSubscriptEvaluators.compile(subscript, container, compiler);
        }
        if (compiler.baseType(subscript.container().type()).oid() == Oids.HSTORE) {
            return ofHstore(subscript, container, compiler);
        }
        var upper = bounds(subscript.upper(), compiler);
        var lower = bounds(subscript.lower(), compiler);
        if (subscript.value() == null) {
            return subscript.isSlice() ? slice(container, lower, upper) : element(container, upper);
        }
        return subscript.isSlice()
                ? storeSlice(subscript, container, lower, upper, compiler)
                : storeElement(subscript, container, upper, compiler);
    }

    private static Evaluator ofHstore(
            Expr.Subscript subscript, Evaluator container, ExpressionCompiler compiler) {
        var key = compiler.compile(Objects.requireNonNull(subscript.upper().getFirst()));
        if (subscript.value() == null) {
            return (left, right) ->
                    container.value(left, right) instanceof Hstore pairs
                                    && key.value(left, right) instanceof String name
                            ? pairs.get(name)
                            : null;
        }
        var value = compiler.compile(subscript.value());
        return (left, right) -> {
            var old = container.value(left, right) instanceof Hstore pairs ? pairs : Hstore.EMPTY;
            if (!(key.value(left, right) instanceof String name)) {
                throw SqlErrors.nullNotAllowed("hstore subscript in assignment must not be null");
            }
            return old.concat(
                    new Hstore.Builder().add(name, (String) value.value(left, right)).build());
        };
    }

    private static @Nullable Evaluator[] bounds(
            List<@Nullable Expr> bounds, ExpressionCompiler compiler) {
        @Nullable Evaluator[] compiled = new @Nullable Evaluator[bounds.size()];
        for (int i = 0; i < compiled.length; i++) {
            var bound = bounds.get(i);
            compiled[i] = bound == null ? null : compiler.compile(bound);
        }
        return compiled;
    }

    private static Evaluator element(Evaluator container, @Nullable Evaluator[] upper) {
        var unread = Evaluators.unread(container);
        return (left, right) -> {
            var array = unread.value(left, right);
            var places = array == null ? null : places(upper, left, right);
            if (places == null) {
                return null;
            }
            var stored = array instanceof UnreadValue large ? large.array(Integer.MAX_VALUE) : null;
            if (stored != null) {
                int offset = ArrayAccess.offset(stored.bounds(), places);
                return offset < 0 ? null : stored.elements(offset, 1)[0];
            }
            return UnreadValue.resolve(array) instanceof PgArray whole
                    ? ArrayAccess.element(whole, places)
                    : null;
        };
    }

    /// Evaluates the subscripts of an element. Returns null if one is NULL.
    private static int @Nullable [] places(
            @Nullable Evaluator[] subscripts, @Nullable Object[] left, @Nullable Object[] right) {
        var places = new int[subscripts.length];
        for (int i = 0; i < places.length; i++) {
            var subscript = subscripts[i];
            if (subscript == null || !(subscript.value(left, right) instanceof Number place)) {
                return null;
            }
            places[i] = place.intValue();
        }
        return places;
    }

    /// Evaluates the bounds of a slice; an omitted bound is a null element. Returns null if a bound
    /// is NULL.
    private static @Nullable Integer @Nullable [] slicePlaces(
            @Nullable Evaluator[] subscripts, @Nullable Object[] left, @Nullable Object[] right) {
        @Nullable Integer[] places = new @Nullable Integer[subscripts.length];
        for (int i = 0; i < places.length; i++) {
            var subscript = subscripts[i];
            if (subscript != null) {
                if (!(subscript.value(left, right) instanceof Number place)) {
                    return null;
                }
                places[i] = place.intValue();
            }
        }
        return places;
    }

    private static Evaluator slice(
            Evaluator container, @Nullable Evaluator[] lower, @Nullable Evaluator[] upper) {
        var unread = Evaluators.unread(container);
        return (left, right) -> {
            var array = unread.value(left, right);
            if (array == null) {
                return null;
            }
            var from = slicePlaces(lower, left, right);
            var to = slicePlaces(upper, left, right);
            if (from == null || to == null) {
                return null;
            }
            var stored = array instanceof UnreadValue large ? large.array(Integer.MAX_VALUE) : null;
            if (stored != null) {
                return ArrayAccess.slice(ArrayAccess.covering(stored, from, to), from, to);
            }
            return UnreadValue.resolve(array) instanceof PgArray whole
                    ? ArrayAccess.slice(whole, from, to)
                    : null;
        };
    }

    private static Evaluator storeElement(
            Expr.Subscript subscript,
            Evaluator container,
            @Nullable Evaluator[] upper,
            ExpressionCompiler compiler) {
        var old = new PlaceholderEvaluator();
        var value = value(subscript, old, compiler);
        var elementType = elementType(subscript, compiler);
        return (left, right) -> {
            var array = (PgArray) container.value(left, right);
            var places = places(upper, left, right);
            if (places == null) {
                throw nullSubscript();
            }
            old.content = array == null ? null : ArrayAccess.element(array, places);
            return ArrayAssignment.element(
                    array == null ? PgArray.of(elementType) : array,
                    places,
                    value.value(left, right));
        };
    }

    private static Evaluator storeSlice(
            Expr.Subscript subscript,
            Evaluator container,
            @Nullable Evaluator[] lower,
            @Nullable Evaluator[] upper,
            ExpressionCompiler compiler) {
        var old = new PlaceholderEvaluator();
        var value = value(subscript, old, compiler);
        var elementType = elementType(subscript, compiler);
        return (left, right) -> {
            var array = (PgArray) container.value(left, right);
            var from = slicePlaces(lower, left, right);
            var to = slicePlaces(upper, left, right);
            if (from == null || to == null) {
                throw nullSubscript();
            }
            old.content = array == null ? null : ArrayAccess.slice(array, from, to);
            var target = array == null ? PgArray.of(elementType) : array;
            return value.value(left, right) instanceof PgArray source
                    ? ArrayAssignment.slice(target, from, to, source)
                    : target;
        };
    }

    /// Compiles the assigned value, in which [Expr.CaseValue] is the old value.
    private static Evaluator value(
            Expr.Subscript subscript, PlaceholderEvaluator old, ExpressionCompiler compiler) {
        var value = subscript.value();
        if (value == null) {
            throw new AssertionError("nothing is assigned: " + subscript);
        }
        return compiler.compileWith(old, value);
    }

    private static PgType elementType(Expr.Subscript subscript, ExpressionCompiler compiler) {
        return compiler.type(compiler.baseType(subscript.container().type()).element());
    }

    static SqlException nullSubscript() {
        return SqlErrors.nullNotAllowed("array subscript in assignment must not be null");
    }
}
