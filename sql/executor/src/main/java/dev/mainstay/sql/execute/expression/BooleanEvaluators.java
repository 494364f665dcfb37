package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.RowCompareKind;
import dev.mainstay.sql.type.PgRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Three-valued logic: AND, OR, NOT, tests for NULL and truth, and comparisons of rows.
final class BooleanEvaluators {

    private BooleanEvaluators() {}

    static Evaluator bool(Expr.Bool bool, ExpressionCompiler compiler) {
        var arguments = compiler.compile(bool.arguments());
        return switch (bool.kind()) {
            case AND -> arguments.length == 1 ? arguments[0] : new And(arguments);
            case OR -> arguments.length == 1 ? arguments[0] : new Or(arguments);
            case NOT -> {
                var argument = arguments[0];
                yield (left, right) ->
                        argument.value(left, right) instanceof Boolean truth ? !truth : null;
            }
        };
    }

    private record And(Evaluator[] arguments) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            boolean isUnknown = false;
            for (var argument : arguments) {
                var value = argument.value(left, right);
                if (value == null) {
                    isUnknown = true;
                } else if (!(Boolean) value) {
                    return false;
                }
            }
            return isUnknown ? null : true;
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            for (var argument : arguments) {
                if (!argument.isTrue(left, right)) {
                    return false;
                }
            }
            return true;
        }
    }

    private record Or(Evaluator[] arguments) implements Evaluator {

        @Override
        public @Nullable Object value(@Nullable Object[] left, @Nullable Object[] right) {
            boolean isUnknown = false;
            for (var argument : arguments) {
                var value = argument.value(left, right);
                if (value == null) {
                    isUnknown = true;
                } else if ((Boolean) value) {
                    return true;
                }
            }
            return isUnknown ? null : false;
        }

        @Override
        public boolean isTrue(@Nullable Object[] left, @Nullable Object[] right) {
            for (var argument : arguments) {
                if (argument.isTrue(left, right)) {
                    return true;
                }
            }
            return false;
        }
    }

    static Evaluator nullTest(Expr.NullTest test, ExpressionCompiler compiler) {
        var argument = compiler.compile(test.argument());
        boolean isNot = test.isNot();
        if (test.isRow()) {
            return (left, right) -> isRowNull(argument.value(left, right), isNot);
        }
        var unread = Evaluators.unread(argument);
        return (left, right) -> (unread.value(left, right) == null) != isNot;
    }

    /// A row is null if all its fields are, and not null if none is: it may be neither.
    private static boolean isRowNull(@Nullable Object row, boolean isNot) {
        if (!(row instanceof PgRecord fields)) {
            return (row == null) != isNot;
        }
        for (var field : fields.withoutDropped().fields()) {
            if ((field == null) == isNot) {
                return false;
            }
        }
        return true;
    }

    static Evaluator booleanTest(Expr.BooleanTest test, ExpressionCompiler compiler) {
        var argument = compiler.compile(test.argument());
        var wanted = test.value();
        boolean isNot = test.isNot();
        return (left, right) -> Objects.equals(argument.value(left, right), wanted) != isNot;
    }

    /// Compiles `(a, b) < (c, d)`. The first unequal pair decides, and a NULL before it makes the
    /// result NULL.
    static Evaluator rows(Expr.RowCompare rows, ExpressionCompiler compiler) {
        int count = rows.left().size();
        var pairs = new PairOrder[count];
        for (int i = 0; i < count; i++) {
            pairs[i] =
                    PairOrder.of(
                            rows.operators().get(i),
                            rows.left().get(i),
                            rows.right().get(i),
                            compiler);
        }
        RowCompareKind kind = rows.kind();
        return (left, right) -> {
            int order = 0;
            for (int i = 0; i < count && order == 0; i++) {
                if (!pairs[i].evaluate(left, right)) {
                    return null;
                }
                order = pairs[i].order(left, right);
            }
            return switch (kind) {
                case LESS -> order < 0;
                case LESS_OR_EQUAL -> order <= 0;
                case GREATER_OR_EQUAL -> order >= 0;
                case GREATER -> order > 0;
            };
        };
    }

    /// Two expressions, and how their values compare.
    private record PairOrder(
            Evaluator a,
            Evaluator b,
            PlaceholderEvaluator x,
            PlaceholderEvaluator y,
            Evaluator isLess,
            Evaluator isGreater) {

        static PairOrder of(int operator, Expr left, Expr right, ExpressionCompiler compiler) {
            var found = BuiltInOperators.get(operator);
            var x = new PlaceholderEvaluator();
            var y = new PlaceholderEvaluator();
            return new PairOrder(
                    compiler.compile(left),
                    compiler.compile(right),
                    x,
                    y,
                    compare("<", found, left, right, new Evaluator[] {x, y}, compiler),
                    compare(">", found, left, right, new Evaluator[] {x, y}, compiler));
        }

        private static Evaluator compare(
                String name,
                BuiltInOperators.Operator like,
                Expr left,
                Expr right,
                Evaluator[] both,
                ExpressionCompiler compiler) {
            var operator =
                    BuiltInOperators.exact(
                            like.name().startsWith("~") ? "~" + name + "~" : name,
                            like.left(),
                            like.right());
            return CallEvaluators.binary(
                    CollatedOperators.of(
                            (operator == null ? like : operator).oid(),
                            CollatedOperators.collator(like.oid())),
                    left,
                    compiler.type(right.type()),
                    both,
                    compiler);
        }

        /// Evaluates both operands. Returns false if one is NULL.
        boolean evaluate(@Nullable Object[] left, @Nullable Object[] right) {
            x.content = a.value(left, right);
            y.content = b.value(left, right);
            return x.content != null && y.content != null;
        }

        int order(@Nullable Object[] left, @Nullable Object[] right) {
            if (isLess.isTrue(left, right)) {
                return -1;
            }
            return isGreater.isTrue(left, right) ? 1 : 0;
        }
    }
}
