package dev.mainstay.sql.plan;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.CollatedOperators;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.plan.tree.IndexCondition.Strategy;
import dev.mainstay.sql.query.ConditionEquality;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import dev.mainstay.sql.type.EnumValue;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Proves by simple rules that some conditions imply another, for partial indexes. PostgreSQL's
/// counterpart is `predtest.c`.
final class PredicateImplication {
    /// Two longer arrays are compared as sets, because comparing all pairs of elements is
    /// quadratic.
    private static final int ELEMENTS_MAX = 100;

    private PredicateImplication() {}

    static boolean follows(Expr condition, List<Expr> given) {
        if (isLong(condition)
                && given.stream()
                        .anyMatch(
                                known -> ExprTree.contains(known, PredicateImplication::isLong))) {
            return given.stream().anyMatch(known -> followsAsSet(condition, known))
                    || follows(
                            condition,
                            given.stream()
                                    .filter(known ->
                                            !ExprTree.contains(known, PredicateImplication::isLong))
                                    .toList());
        }
        var wanted = expanded(condition);
        if (wanted instanceof Expr.Bool e && e.kind() == Expr.BoolKind.AND) {
            return given.contains(condition)
                    || e.arguments().stream().allMatch(part -> follows(part, given));
        }
        if (wanted instanceof Expr.Bool e
                && e.kind() == Expr.BoolKind.OR
                && e.arguments().stream().anyMatch(part -> follows(part, given))) {
            return true;
        }
        return given.stream().anyMatch(known -> follows(condition, known));
    }

    private static boolean isLong(Expr condition) {
        return elements(condition).size() > ELEMENTS_MAX;
    }

    /// Returns the constant elements of ANY or ALL; none for other conditions.
    private static List<?> elements(Expr condition) {
        return condition instanceof Expr.ScalarArrayCall call
                        && call.array() instanceof Expr.Const known
                        && known.value() instanceof PgArray array
                ? Arrays.asList(array.elements())
                : List.of();
    }

    private static boolean followsAsSet(Expr condition, Expr known) {
        return condition instanceof Expr.ScalarArrayCall wanted
                && known instanceof Expr.ScalarArrayCall have
                && isLong(have)
                && wanted.operator() == have.operator()
                && wanted.isAll() == have.isAll()
                && wanted.scalar().equals(have.scalar())
                && new HashSet<Object>(elements(wanted.isAll() ? have : wanted))
                        .containsAll(elements(wanted.isAll() ? wanted : have));
    }

    private static boolean follows(Expr condition, Expr known) {
        Interrupts.check();
        if (ConditionEquality.areEquivalent(condition, known)) {
            return true;
        }
        if (condition instanceof Expr.NullTest test
                && test.isNot()
                && !test.isRow()
                && needs(known, test.argument())) {
            return true;
        }
        if (expanded(known) instanceof Expr.Bool e && e.kind() != Expr.BoolKind.NOT) {
            return e.kind() == Expr.BoolKind.AND
                    ? follows(condition, e.arguments())
                    : e.arguments().stream().allMatch(part -> follows(condition, List.of(part)));
        }
        var wanted = Comparison.of(condition);
        var have = Comparison.of(known);
        return ConditionEquality.areEquivalent(expanded(condition), expanded(known))
                || (wanted != null && have != null && have.implies(wanted));
    }

    /// Rewrites ANY and ALL over a constant array as OR and AND, and `x IS TRUE` as `x`. Both forms
    /// are true for the same rows.
    private static Expr expanded(Expr condition) {
        if (condition instanceof Expr.BooleanTest(var argument, Boolean value, boolean isNot, _)
                && value != null
                && !isNot) {
            return value ? argument : Simplifier.negated(argument);
        }
        if (!(condition instanceof Expr.ScalarArrayCall call)
                || !(call.array() instanceof Expr.Const known)
                || !(known.value() instanceof PgArray array)) {
            return condition;
        }
        // Most proofs end at the first element.
        var parts =
                new AbstractList<Expr>() {
                    @Override
                    public int size() {
                        return array.elements().length;
                    }

                    @Override
                    public Expr get(int index) {
                        var element =
                                new Expr.Const(
                                        array.elementType().oid(), -1, array.elements()[index], 0);
                        return new Expr.OperatorCall(
                                OperatorForm.PLAIN,
                                call.operator(),
                                call.function(),
                                Oids.BOOL,
                                List.of(call.scalar(), element),
                                0);
                    }
                };
        return new Expr.Bool(call.isAll() ? Expr.BoolKind.AND : Expr.BoolKind.OR, parts, 0);
    }

    /// Returns whether `known` cannot be true if the expression is NULL.
    private static boolean needs(Expr known, Expr expression) {
        return known instanceof Expr.ScalarArrayCall call
                ? !call.isAll() && isStrict(call.function(), List.of(call.scalar()), expression)
                : isNullWith(known, expression);
    }

    private static boolean isNullWith(Expr outer, Expr expression) {
        var inner = Simplifier.withoutRelabel(outer);
        return inner.equals(Simplifier.withoutRelabel(expression))
                || switch (inner) {
                    case Expr.OperatorCall call ->
                            call.kind() == OperatorForm.PLAIN
                                    && isStrict(call.function(), call.arguments(), expression);
                    case Expr.FunctionCall call ->
                            isStrict(call.function(), call.arguments(), expression);
                    case Expr.Bool e ->
                            e.kind() == Expr.BoolKind.NOT
                                    && isNullWith(e.arguments().getFirst(), expression);
                    default -> false;
                };
    }

    private static boolean isStrict(int function, List<Expr> arguments, Expr expression) {
        var procedure = BuiltInProcedures.of(function);
        return procedure != null
                && procedure.isStrict()
                && arguments.stream().anyMatch(argument -> isNullWith(argument, expression));
    }

    /// A btree comparison of an expression with a constant or, with `isUnequal`, the negation of an
    /// equality.
    ///
    /// @param type the operator's input type for the constant
    private record Comparison(
            Expr operand,
            int family,
            Strategy strategy,
            boolean isUnequal,
            Object value,
            int type) {
        static @Nullable Comparison of(Expr condition) {
            if (!(condition instanceof Expr.OperatorCall written)
                    || written.kind() != OperatorForm.PLAIN
                    || written.arguments().size() != 2) {
                return null;
            }
            var call =
                    written.arguments().getLast() instanceof Expr.Const
                            ? written
                            : OperatorFamilies.commuted(written);
            if (call == null
                    || !(call.arguments().getLast() instanceof Expr.Const known)
                    || known.value() == null
                    || VolatilityCheck.isVolatile(call)) {
                return null;
            }
            var operator = BuiltInOperators.get(call.operator());
            boolean isUnequal = operator.name().equals("<>");
            var members = OperatorFamilies.of(isUnequal ? operator.negator() : operator.oid());
            if (members.isEmpty()) {
                return null;
            }
            var member = members.getFirst();
            var operand = Simplifier.withoutRelabel(call.arguments().getFirst());
            return new Comparison(
                    operand,
                    member.family(),
                    Strategy.of(member.strategy()),
                    isUnequal,
                    known.value(),
                    operator.right());
        }

        /// Both `x > 10` and `x = 7` imply `x > 5` and `x <> 3`.
        boolean implies(Comparison wanted) {
            var order =
                    operand.equals(wanted.operand) && family == wanted.family
                            ? order(wanted)
                            : null;
            if (order == null) {
                return false;
            }
            if (isUnequal) {
                return wanted.isUnequal && order == 0;
            }
            boolean mayBeEqual = wanted.strategy.isInclusive() && !wanted.isUnequal;
            boolean isTieEnough = order == 0 && (mayBeEqual || !strategy.isInclusive());
            boolean isAbove = strategy.isLowerBound() && (order > 0 || isTieEnough);
            boolean isBelow = strategy.isUpperBound() && (order < 0 || isTieEnough);
            return wanted.isUnequal
                    ? isAbove || isBelow
                    : (isAbove || !wanted.strategy.isLowerBound())
                            && (isBelow || !wanted.strategy.isUpperBound());
        }

        /// Compares the two constants, or returns null if their order is not certain.
        private @Nullable Integer order(Comparison other) {
            if (isInteger(type) && isInteger(other.type)) {
                return Long.compare(
                        ((Number) value).longValue(), ((Number) other.value).longValue());
            }
            if (value instanceof EnumValue label && other.value instanceof EnumValue otherLabel) {
                return label.compareTo(otherLabel);
            }
            // Every database folds ASCII alike, so the built-in citext orders such constants.
            boolean isAscii = isAscii(value) && isAscii(other.value);
            var known =
                    type != other.type
                            ? null
                            : isAscii ? Types.of(type) : Types.ofAnyDatabase(type);
            return known == null || known.kind() == TypeKind.PSEUDO
                    ? null
                    : known.codec().compare(value, other.value, CollatedOperators.collator(family));
        }

        private static boolean isAscii(Object value) {
            return value instanceof String text && text.chars().allMatch(c -> c < 0x80);
        }

        private static boolean isInteger(int type) {
            return type == Oids.INT2 || type == Oids.INT4 || type == Oids.INT8;
        }
    }
}
