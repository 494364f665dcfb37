package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.access.BuiltInFunctionGrants;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.function.CollatedFunctions;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.function.ColumnSize;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.function.OperatorCatalog;
import dev.mainstay.sql.function.Procedure;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.function.RoutineCalls;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls of functions and operators.
final class CallEvaluators {

    private CallEvaluators() {}

    static Evaluator function(Expr.FunctionCall call, ExpressionCompiler compiler) {
        var procedure = ProcedureCatalog.get(compiler.execution.catalog(), call.function());
        if (call.returnsSet()) {
            throw SqlErrors.notSupported(
                            "set-valued function called in context that cannot accept a set")
                    .at(call.location());
        }
        var arguments = compiler.compile(call.arguments());
        var form = SqlJsonForm.of(call.function());
        if (form != null && form.hasDefaults()) {
            defer(arguments, SqlJsonForm.ON_EMPTY);
            defer(arguments, SqlJsonForm.ON_ERROR);
        }
        var types = types(call.arguments(), compiler);
        if (call.isVariadic() && procedure.variadic() == Oids.ANY) {
            var site = compiler.call(types, call.type(), true);
            return checked(procedure, general(procedure, site, arguments, compiler), compiler);
        }
        var site = Evaluators.withCollation(compiler.call(types, call.type()), call.arguments());
        if (procedure.source().equals(ColumnSize.SOURCE)
                && call.arguments().getFirst() instanceof Expr.Slot) {
            return (left, right) -> {
                var value = arguments[0].value(left, right);
                return value == null ? null : ColumnSize.of(site, value, true);
            };
        }
        return call(procedure, site, arguments, compiler);
    }

    /// Passes an argument as a [Supplier] unless it is a constant, so that the function decides
    /// whether to evaluate it.
    private static void defer(Evaluator[] arguments, int index) {
        var argument = arguments[index];
        if (!(argument instanceof ConstantEvaluator)) {
            arguments[index] =
                    (left, right) -> (Supplier<@Nullable Object>) () -> argument.value(left, right);
        }
    }

    static Evaluator operator(Expr.OperatorCall call, ExpressionCompiler compiler) {
        var arguments = compiler.compile(call.arguments());
        var types = types(call.arguments(), compiler);
        var procedure = ProcedureCatalog.get(compiler.execution.catalog(), call.function());
        int type = call.kind() == OperatorForm.PLAIN ? call.type() : Oids.BOOL;
        var site =
                Evaluators.withCollation(
                        site(call.operator(), types, type, compiler), call.arguments());
        return switch (call.kind()) {
            case IS_DISTINCT_FROM -> distinct(arguments, site, procedure, compiler);
            case NULLIF -> nullIf(arguments, site, procedure, compiler);
            case PLAIN -> call(procedure, site, arguments, compiler);
        };
    }

    /// Compiles a call of a comparison operator on two evaluators.
    ///
    /// @param first the left operand, whose mark gives a user's operator its collation
    static Evaluator binary(
            int operator, Expr first, PgType right, Evaluator[] both, ExpressionCompiler in) {
        var catalog = in.execution.catalog();
        var function =
                ProcedureCatalog.get(catalog, OperatorCatalog.get(catalog, operator).function());
        var site = site(operator, List.of(in.type(first.type()), right), Oids.BOOL, in);
        return call(function, Evaluators.withCollation(site, List.of(first)), both, in);
    }

    private static CallSite site(
            int operator, List<PgType> types, int type, ExpressionCompiler compiler) {
        var site = compiler.call(types, type);
        return operator < 0 ? site.withCollation(0, CollatedOperators.collator(operator)) : site;
    }

    private static Evaluator call(
            Procedure procedure,
            CallSite call,
            Evaluator[] arguments,
            ExpressionCompiler compiler) {
        var usual = withWholeValues(procedure, call, arguments, compiler);
        var evaluator =
                call.collator().isDeterministic()
                        ? PartialReads.of(
                                procedure.source(),
                                arguments,
                                usual,
                                own -> general(procedure, call, own))
                        : usual;
        return checked(procedure, evaluator, compiler);
    }

    /// Adds the check of EXECUTE to each call of a built-in function that PUBLIC may not execute.
    private static Evaluator checked(
            Procedure procedure, Evaluator call, ExpressionCompiler compiler) {
        if (!BuiltInFunctionGrants.isRestricted(procedure.oid(), compiler.execution.catalog())) {
            return call;
        }
        return (left, right) -> {
            BuiltInFunctionGrants.check(procedure.oid(), compiler.execution.env());
            return call.value(left, right);
        };
    }

    private static Evaluator withWholeValues(
            Procedure procedure,
            CallSite call,
            Evaluator[] arguments,
            ExpressionCompiler compiler) {
        if (arguments.length == 2 && call.collator().isC()) {
            var fast = FastOperators.of(procedure.source(), arguments[0], arguments[1]);
            if (fast != null) {
                return fast;
            }
        }
        var compiled = general(procedure, call, arguments, compiler);
        if (procedure.volatility() == Volatility.IMMUTABLE
                && procedure.source().equals(RoutineCalls.SOURCE)
                && Arrays.stream(arguments).allMatch(FoldedCall::isFolded)) {
            return new FoldedCall(compiled, compiler.execution.env());
        }
        return isConstant(procedure, arguments, compiler)
                ? new LazyConstant(compiled, compiler)
                : compiled;
    }

    /// Returns whether the result is the same for all rows while the session's state is. That of
    /// `current_setting` is not, because it also shows the state of the node.
    private static boolean isConstant(
            Procedure procedure, Evaluator[] arguments, ExpressionCompiler compiler) {
        boolean isStable = procedure.volatility() == Volatility.STABLE;
        if (procedure.volatility() == Volatility.VOLATILE
                || (isStable && compiler.execution.areArgumentsVariable())
                || procedure.source().startsWith("show_config")) {
            return false;
        }
        return LazyConstant.areConstant(arguments);
    }

    private static Evaluator general(
            Procedure procedure, CallSite call, Evaluator[] arguments, ExpressionCompiler in) {
        if (procedure.volatility() == Volatility.IMMUTABLE) {
            return general(procedure, call, arguments);
        }
        return TypeDependent.of(
                call.argumentTypes(),
                arguments,
                in.execution,
                (current, inputs) -> general(procedure, call.withTypes(current), inputs));
    }

    private static Evaluator general(Procedure procedure, CallSite call, Evaluator[] arguments) {
        boolean isStrict = procedure.isStrict();
        return switch (CollatedFunctions.implementation(procedure, call.collator())) {
            case null -> missing(procedure, call, isStrict ? arguments : new Evaluator[0]);
            case Fn.Zero f -> (_, _) -> checkHeap(f.call(call));
            case Fn.One f -> one(f, call, isStrict, arguments[0]);
            case Fn.Two f -> two(f, call, isStrict, arguments[0], arguments[1]);
            case Fn.Many f -> many(f, call, isStrict, arguments);
            case Fn.Rows _ -> throw new AssertionError("a set from " + procedure.name());
        };
    }

    /// Returns a function's result. For a large value, first checks that the heap has room for
    /// another of its size.
    static @Nullable Object checkHeap(@Nullable Object value) {
        Interrupts.check();
        if (value instanceof String text) {
            if (text.length() >= NodeHeap.LARGE) {
                NodeHeap.OF_PROCESS.need(text.length());
            }
        } else if (value instanceof Bytes bytes && bytes.length() >= NodeHeap.LARGE) {
            NodeHeap.OF_PROCESS.need(bytes.length());
        }
        return value;
    }

    private static Evaluator one(Fn.One f, CallSite call, boolean isStrict, Evaluator a) {
        if (!isStrict) {
            return (left, right) -> checkHeap(f.call(call, a.value(left, right)));
        }
        return (left, right) -> {
            var x = a.value(left, right);
            return x == null ? null : checkHeap(f.call(call, x));
        };
    }

    private static Evaluator two(
            Fn.Two f, CallSite call, boolean isStrict, Evaluator a, Evaluator b) {
        if (!isStrict) {
            return (left, right) ->
                    checkHeap(f.call(call, a.value(left, right), b.value(left, right)));
        }
        return (left, right) -> {
            var x = a.value(left, right);
            if (x == null) {
                return null;
            }
            var y = b.value(left, right);
            return y == null ? null : checkHeap(f.call(call, x, y));
        };
    }

    private static Evaluator many(
            Fn.Many f, CallSite call, boolean isStrict, Evaluator[] arguments) {
        return (left, right) -> {
            var values = values(arguments, isStrict, left, right);
            return values == null ? null : checkHeap(f.call(call, values));
        };
    }

    /// Evaluates a call's arguments. Returns null if the call is strict and one is NULL.
    static @Nullable Object @Nullable [] values(
            Evaluator[] arguments,
            boolean isStrict,
            @Nullable Object[] left,
            @Nullable Object[] right) {
        @Nullable Object[] values = new @Nullable Object[arguments.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments[i].value(left, right);
            if (isStrict && values[i] == null) {
                return null;
            }
        }
        return values;
    }

    /// Compiles an unimplemented function to fail only when it is reached, because the queries of
    /// client tools mention more than they use.
    private static Evaluator missing(Procedure procedure, CallSite call, Evaluator[] strict) {
        return (left, right) -> {
            if (values(strict, true, left, right) == null) {
                return null;
            }
            throw unsupported(procedure, call.argumentTypes());
        };
    }

    static SqlException unsupported(Procedure procedure, List<PgType> types) {
        var names = new ArrayList<String>();
        for (var type : types) {
            names.add(type.name());
        }
        return SqlException.unsupported(
                "function " + procedure.name() + "(" + String.join(", ", names) + ")");
    }

    static List<PgType> types(List<Expr> arguments, ExpressionCompiler compiler) {
        var types = new ArrayList<PgType>(arguments.size());
        for (var argument : arguments) {
            types.add(compiler.type(argument.type()));
        }
        return types;
    }

    private static Evaluator distinct(
            Evaluator[] both, CallSite site, Procedure equality, ExpressionCompiler compiler) {
        var a = new PlaceholderEvaluator();
        var b = new PlaceholderEvaluator();
        var areEqual = call(equality, site, new Evaluator[] {a, b}, compiler);
        return (left, right) -> {
            a.content = both[0].value(left, right);
            b.content = both[1].value(left, right);
            if (a.content == null) {
                return b.content != null;
            }
            return b.content == null || !areEqual.isTrue(left, right);
        };
    }

    private static Evaluator nullIf(
            Evaluator[] both, CallSite site, Procedure equality, ExpressionCompiler compiler) {
        var a = new PlaceholderEvaluator();
        var b = new PlaceholderEvaluator();
        var areEqual = call(equality, site, new Evaluator[] {a, b}, compiler);
        return (left, right) -> {
            var value = both[0].value(left, right);
            a.content = value;
            b.content = both[1].value(left, right);
            boolean isEqual = value != null && b.content != null && areEqual.isTrue(left, right);
            return isEqual ? null : value;
        };
    }

    /// Compiles a call in FROM or at the top of a select list.
    static SetEvaluator set(Expr expression, ExpressionCompiler compiler) {
        if (!(expression instanceof Expr.FunctionCall function) || !function.returnsSet()) {
            var single = compiler.compile(expression);
            return (left, right) -> new Single(single.value(left, right));
        }
        var procedure = ProcedureCatalog.get(compiler.execution.catalog(), function.function());
        var arguments = compiler.compile(function.arguments());
        var types = types(function.arguments(), compiler);
        var call =
                Evaluators.withCollation(
                        compiler.call(types, function.type()), function.arguments());
        boolean isStrict = procedure.isStrict();
        if (!(CollatedFunctions.implementation(procedure, call.collator()) instanceof Fn.Rows f)) {
            return (_, _) -> {
                throw unsupported(procedure, types);
            };
        }
        return (left, right) -> {
            BuiltInFunctionGrants.check(procedure.oid(), call.env());
            var values = values(arguments, isStrict, left, right);
            return values == null ? List.<@Nullable Object>of().iterator() : f.call(call, values);
        };
    }

    /// One value, which may be null.
    private static final class Single implements Iterator<@Nullable Object> {

        private final @Nullable Object value;
        private boolean isOver;

        Single(@Nullable Object value) {
            this.value = value;
        }

        @Override
        public boolean hasNext() {
            return !isOver;
        }

        @Override
        public @Nullable Object next() {
            isOver = true;
            return value;
        }
    }
}
