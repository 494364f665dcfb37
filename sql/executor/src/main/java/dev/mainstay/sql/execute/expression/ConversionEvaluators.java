package dev.mainstay.sql.execute.expression;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Codec;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.util.List;

/// Compiles conversions that are not function calls (through text, of array elements, to a domain),
/// and the next value of an identity column.
final class ConversionEvaluators {

    private ConversionEvaluators() {}

    static Evaluator compile(Expr expression, ExpressionCompiler compiler) {
        return switch (expression) {
            case Expr.CoerceViaText text -> viaText(text, compiler);
            case Expr.CoerceArray array -> array(array, compiler);
            case Expr.CoerceToDomain domain -> DomainCheck.compile(domain, compiler);
            case Expr.SqlValue value -> SqlValueEvaluators.compile(value, compiler);
            case Expr.NextValue next -> nextValue(next, compiler);
            default -> throw new AssertionError(expression);
        };
    }

    private static Evaluator viaText(Expr.CoerceViaText conversion, ExpressionCompiler compiler) {
        var argument = compiler.compile(conversion.argument());
        var source = compiler.type(conversion.argument().type());
        var target = compiler.type(conversion.type());
        int typmod = conversion.typmod();
        var execution = compiler.execution;
        var converted =
                TypeDependent.of(
                        List.of(source, target),
                        new Evaluator[] {argument},
                        execution,
                        (current, input) ->
                                viaText(
                                        input[0],
                                        current.apply(source).codec(),
                                        current.apply(target).codec(),
                                        typmod,
                                        execution));
        return onceIfConstant(converted, argument, compiler);
    }

    private static Evaluator viaText(
            Evaluator argument, Codec output, Codec input, int typmod, Execution execution) {
        return (left, right) -> {
            var value = argument.value(left, right);
            if (value == null) {
                return null;
            }
            var formats = execution.formats();
            return CallEvaluators.checkHeap(
                    input.parse(output.format(value, formats), typmod, formats));
        };
    }

    private static Evaluator array(Expr.CoerceArray conversion, ExpressionCompiler compiler) {
        var argument = compiler.compile(conversion.argument());
        var cell = new PlaceholderEvaluator();
        var element = compiler.compileWith(cell, conversion.element());
        var elementType = compiler.type(compiler.baseType(conversion.type()).element());
        var cast =
                new PgArray.ElementCast(
                        elementType,
                        !ExprTree.contains(conversion.element(), ConversionEvaluators::mayVary));
        Evaluator converted =
                (left, right) -> {
                    if (!(argument.value(left, right) instanceof PgArray array)) {
                        return null;
                    }
                    return cast.apply(
                            array,
                            value -> {
                                Interrupts.check();
                                cell.content = value;
                                return element.value(left, right);
                            });
                };
        return onceIfConstant(converted, argument, compiler);
    }

    /// Returns whether a part of a cast may give another result for the same value. As in
    /// PostgreSQL, the checks of a domain count as immutable.
    private static boolean mayVary(Expr part) {
        int function = ExprTree.function(part);
        if (function == 0) {
            return part instanceof Expr.CoerceViaText;
        }
        var builtIn = BuiltInProcedures.of(function);
        return builtIn == null || builtIn.volatility() != Volatility.IMMUTABLE;
    }

    private static Evaluator onceIfConstant(
            Evaluator converted, Evaluator argument, ExpressionCompiler compiler) {
        // Between two evaluations in a routine, the time zone of a cast may change.
        boolean isFixed =
                LazyConstant.areConstant(argument) && !compiler.execution.areArgumentsVariable();
        return isFixed ? new LazyConstant(converted, compiler) : converted;
    }

    private static Evaluator nextValue(Expr.NextValue next, ExpressionCompiler compiler) {
        var env = compiler.execution.env();
        int sequence = next.sequence();
        return switch (next.type()) {
            case Oids.INT2 -> (_, _) -> (short) env.engine().sequences().nextIdentity(sequence);
            case Oids.INT4 -> (_, _) -> (int) env.engine().sequences().nextIdentity(sequence);
            default -> (_, _) -> env.engine().sequences().nextIdentity(sequence);
        };
    }
}
