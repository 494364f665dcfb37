package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.store.HashableEquality;
import dev.mainstay.sql.execute.store.KeyTable;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.plan.HashedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.PgArray;
import org.jspecify.annotations.Nullable;

/// Evaluates `x operator ANY (array)` and ALL. For equality with many elements it builds a hash
/// table, which it keeps while the array is the same object.
final class ArrayComparison implements Evaluator {

    /// As in PostgreSQL: below this a loop is faster.
    private static final int LEAST_TO_HASH = 9;

    private final Evaluator scalar;
    private final Evaluator array;
    private final PlaceholderEvaluator x = new PlaceholderEvaluator();
    private final PlaceholderEvaluator y = new PlaceholderEvaluator();
    private final Evaluator test;
    private final boolean isAll;
    private final boolean isStrict;
    private final @Nullable HashableEquality equality;

    private @Nullable PgArray previous;
    private @Nullable KeyTable table;
    private final @Nullable Object[] key = new @Nullable Object[1];

    private ArrayComparison(Expr.ScalarArrayCall call, ExpressionCompiler compiler) {
        scalar = compiler.compile(call.scalar());
        array = compiler.compile(call.array());
        isAll = call.isAll();
        isStrict = ProcedureCatalog.get(compiler.execution.catalog(), call.function()).isStrict();
        equality = isStrict ? equality(call, compiler) : null;
        var operator = BuiltInOperators.get(call.operator());
        var arrayType = compiler.baseType(call.array().type());
        test =
                CallEvaluators.binary(
                        call.operator(),
                        call.scalar(),
                        compiler.type(
                                arrayType.element() == 0 ? operator.right() : arrayType.element()),
                        new Evaluator[] {x, y},
                        compiler);
    }

    static Evaluator compile(Expr.ScalarArrayCall call, ExpressionCompiler compiler) {
        return new ArrayComparison(call, compiler);
    }

    /// Returns the equality to hash by, for `= ANY` and its negation `<> ALL`; else null.
    private static @Nullable HashableEquality equality(
            Expr.ScalarArrayCall call, ExpressionCompiler compiler) {
        var operator = BuiltInOperators.get(call.operator());
        var equal = call.isAll() ? BuiltInOperators.of(operator.negator()) : operator;
        if (equal == null
                || !(equal.left() == equal.right()
                        ? HashedOperators.canHash(equal.oid())
                        : equal.canHash())) {
            return null;
        }
        try {
            return HashableEquality.of(equal.oid(), compiler::type);
        } catch (SqlException _) {
            return null;
        }
    }

    @Override
    public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
        x.content = scalar.value(left, right);
        if (!(array.value(left, right) instanceof PgArray all)) {
            return null;
        }
        var elements = all.elements();
        if (elements.length == 0) {
            return isAll;
        }
        if (x.content == null && isStrict) {
            return null;
        }
        if (equality != null && elements.length >= LEAST_TO_HASH && isRepeated(all)) {
            return lookUp(all, equality);
        }
        boolean isUnknown = false;
        for (var element : elements) {
            y.content = element;
            var result = test.value(left, right);
            if (result == null) {
                isUnknown = true;
            } else if ((Boolean) result != isAll) {
                return !isAll;
            }
        }
        return isUnknown ? null : isAll;
    }

    /// Returns whether the previous row had the same array. A hash table does not pay for one row.
    @SuppressWarnings("ReferenceEquality")
    private boolean isRepeated(PgArray all) {
        if (previous == all) {
            return true;
        }
        previous = all;
        table = null;
        return false;
    }

    private @Nullable Object lookUp(PgArray all, HashableEquality by) {
        var elements = table;
        if (elements == null) {
            elements = new KeyTable(new HashableEquality[] {by});
            for (var element : all.elements()) {
                key[0] = element;
                elements.add(key);
            }

            table = elements;
        }
        key[0] = x.content;
        if (elements.find(key) >= 0) {
            return !isAll;
        }
        key[0] = null;
        return elements.find(key) >= 0 ? null : isAll;
    }
}
