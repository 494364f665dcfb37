package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.CoercionPath.Context;
import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Expr.Form;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Adds the casts that convert an expression to a target type. PostgreSQL: `parse_coerce.c`.
final class Coercions {

    private final AnalysisState analysis;
    private final TypeCatalog types;

    Coercions(AnalysisState analysis) {
        this.analysis = analysis;
        this.types = analysis.types;
    }

    boolean canCoerce(int source, int target, Context context) {
        return canCoerce(new int[] {source}, new int[] {target}, 1, context);
    }

    /// Returns true if each source type can be coerced to its target, and polymorphic targets agree
    /// with each other.
    boolean canCoerce(int[] sources, int[] targets, int count, Context context) {
        boolean isGeneric = false;
        for (int i = 0; i < count; i++) {
            int source = sources[i];
            int target = targets[i];
            if (source == target || target == Oids.ANY) {
                continue;
            }
            if (Oids.isPolymorphic(target)) {
                isGeneric = true;
                continue;
            }
            if (source != Oids.UNKNOWN
                    && !CoercionPath.find(types, target, source, context).exists()
                    && !areRows(source, target)
                    && !RowCoercion.inherits(analysis, source, target)) {
                return false;
            }
        }
        return !isGeneric || Polymorphism.isConsistent(analysis, sources, targets, count);
    }

    private boolean areRows(int source, int target) {
        return (source == Oids.RECORD && types.isComposite(target))
                || (target == Oids.RECORD && types.isComposite(source))
                || (target == Oids._RECORD && types.isCompositeArray(source));
    }

    /// Coerces the expression to `target` and `typmod`. Returns null if no cast is allowed.
    @Nullable Expr toTarget(Expr expression, int target, int typmod, CoercionMode mode) {
        if (expression instanceof Expr.Collate collate) {
            var inner = toTarget(collate.argument(), target, typmod, mode);
            return inner == null ? null : collated(inner, collate);
        }
        int source = expression.type();
        if (!canCoerce(source, target, mode.context())) {
            return null;
        }
        var result = toType(expression, target, typmod, mode);
        boolean hasTwoSteps = result.type() != source && result.typmod() != typmod;
        return toTypmod(hasTwoSteps ? hidden(result) : result, target, typmod, mode);
    }

    /// Returns a function's arguments with the user's casts to `text` that the function implies.
    /// Stored SQL has those casts in its text, so a later cast does not change its meaning.
    List<Expr> withImpliedCasts(int function, List<Expr> arguments) {
        Predicate<Expr> needsCast =
                argument -> UserCast.isImpliedBy(analysis.catalog, function, argument.type());
        if (arguments.stream().noneMatch(needsCast) || analysis.isStoredText()) {
            return arguments;
        }
        return arguments.stream()
                .map(argument ->
                        needsCast.test(argument)
                                ? toType(argument, Oids.TEXT, -1, CoercionMode.explicit(0))
                                : argument)
                .toList();
    }

    /// Marks the first step of a cast as implicit, so that the whole cast is deparsed once, and a
    /// cast that was written below it is told from that step. PostgreSQL: `hide_coercion_node`.
    private static Expr hidden(Expr step) {
        return step instanceof Expr.FunctionCall e
                ? e.with()
                        .returnsSet(false)
                        .isVariadic(false)
                        .form(Form.IMPLICIT_CAST)
                        .notation(null)
                        .build()
                : CanonicalExpressions.at(step.location(), step);
    }

    /// Applies a coercion that [#canCoerce] has allowed. [#toTypmod] must still apply the length.
    Expr toType(Expr expression, int target, int typmod, CoercionMode mode) {
        int source = expression.type();
        if (source == target) {
            return expression;
        }
        if (expression instanceof Expr.Collate collate) {
            return collated(toType(collate.argument(), target, typmod, mode), collate);
        }
        switch (target) {
            case Oids.ANY,
                    Oids.ANYELEMENT,
                    Oids.ANYNONARRAY,
                    Oids.ANYCOMPATIBLE,
                    Oids.ANYCOMPATIBLENONARRAY -> {
                return expression;
            }
            case Oids.ANYARRAY,
                    Oids.ANYENUM,
                    Oids.ANYRANGE,
                    Oids.ANYMULTIRANGE,
                    Oids.ANYCOMPATIBLEARRAY,
                    Oids.ANYCOMPATIBLERANGE,
                    Oids.ANYCOMPATIBLEMULTIRANGE -> {
                if (source != Oids.UNKNOWN) {
                    int base = types.base(source);
                    return base == source
                            ? expression
                            : new Expr.Relabel(
                                    expression, base, -1, Form.IMPLICIT_CAST, mode.location());
                }
            }
            default -> {}
        }
        if (source == Oids.UNKNOWN) {
            if (expression instanceof Expr.Const constant) {
                return literal(constant, target, typmod, mode);
            }
            if (expression instanceof Expr.Param param) {
                return analysis.parameters.coerce(param, target, mode.location());
            }
        }
        return convert(expression, target, typmod, mode);
    }

    /// Puts a COLLATE back above a cast, unless the new type takes no collation.
    private Expr collated(Expr cast, Expr.Collate collate) {
        return cast.type() == Oids.UNKNOWN || types.isCollatable(cast.type())
                ? collate.with(cast)
                : cast;
    }

    /// Parses a string literal as a value of the target type.
    private Expr literal(Expr.Const constant, int target, int typmod, CoercionMode mode) {
        int base = types.base(target);
        int baseTypmod = types.baseTypmod(target, typmod);
        // Only the input of an interval depends on the typmod; other types are coerced afterwards.
        int inputTypmod = base == Oids.INTERVAL ? baseTypmod : -1;
        Object value = constant.value();
        if (value != null) {
            value = analysis.literals.read(base, (String) value, inputTypmod, constant.location());
        }
        var result = new Expr.Const(base, inputTypmod, value, constant.location());
        return base == target ? result : toDomain(result, base, baseTypmod, target, mode);
    }

    private Expr convert(Expr expression, int target, int typmod, CoercionMode mode) {
        int source = expression.type();
        var path = CoercionPath.find(types, target, source, mode.context());
        if (path.method() == CoercionPath.Method.RELABEL) {
            int sourceBase = types.base(source);
            if (sourceBase != source
                    && sourceBase != types.base(target)
                    && (sourceBase == Oids.CITEXT || target == Oids.CITEXT)) {
                // The planner takes a cast from a domain for one that keeps the order, so the cast
                // that changes it is a second one.
                return convert(
                        new Expr.Relabel(
                                expression, sourceBase, -1, Form.IMPLICIT_CAST, mode.location()),
                        target,
                        typmod,
                        mode);
            }
            return types.base(target) == target
                    ? new Expr.Relabel(expression, target, -1, mode.form(), mode.location())
                    : toDomain(expression, 0, -1, target, mode);
        }
        if (path.exists()) {
            int base = types.base(target);
            int baseTypmod = types.baseTypmod(target, typmod);
            var result = apply(path, expression, base, baseTypmod, mode);
            return base == target
                    ? result
                    : toDomain(hidden(result), base, baseTypmod, target, mode);
        }
        if (source == Oids.RECORD && types.isComposite(target)) {
            return RowCoercion.toComposite(analysis, expression, target, mode);
        }
        if (areRows(source, target)) {
            return expression;
        }
        if (RowCoercion.inherits(analysis, source, target)) {
            return RowCoercion.toParent(analysis, expression, target);
        }
        throw cannotCast(source, target).at(mode.errorPosition(expression));
    }

    SqlException cannotCast(int source, int target) {
        return new SqlException(
                SqlState.CANNOT_COERCE,
                "cannot cast type " + types.name(source) + " to " + types.name(target));
    }

    /// Adds the check of the domain `target`. Returns the expression unchanged if `target` is no
    /// domain.
    private Expr toDomain(
            Expr expression, int knownBase, int knownTypmod, int target, CoercionMode mode) {
        int base = knownBase == 0 ? types.base(target) : knownBase;
        if (base == target) {
            return expression;
        }
        int typmod = knownBase == 0 ? types.baseTypmod(target, -1) : knownTypmod;
        var fitted = toTypmod(expression, base, typmod, mode.asImplicit());
        return new Expr.CoerceToDomain(fitted, target, -1, mode.form(), mode.location());
    }

    /// Applies a length or precision to a value that already has the target type.
    Expr toTypmod(Expr expression, int target, int typmod, CoercionMode mode) {
        if (typmod == expression.typmod()) {
            return expression;
        }
        var path = typmod < 0 ? null : CoercionPath.forTypmod(types, target);
        if (path != null && path.exists()) {
            return apply(path, expression, target, typmod, mode);
        }
        // No conversion is needed: only label the value with the typmod.
        return expression instanceof Expr.Const(int type, _, var value, int place) && type == target
                ? new Expr.Const(type, typmod, value, place)
                : new Expr.Relabel(expression, target, typmod, mode.form(), mode.location());
    }

    private Expr apply(
            CoercionPath path, Expr expression, int target, int typmod, CoercionMode mode) {
        return switch (path.method()) {
            case FUNCTION -> callCast(path.function(), expression, target, typmod, mode);
            case ARRAY -> eachElement(expression, target, typmod, mode);
            case VIA_TEXT ->
                    new Expr.CoerceViaText(expression, target, -1, mode.form(), mode.location());
            case VIA_OID -> viaOid(expression, target, mode);
            case NONE, RELABEL -> throw new AssertionError(path);
        };
    }

    private static Expr viaOid(Expr expression, int target, CoercionMode mode) {
        if (expression instanceof Expr.Const constant
                && constant.value() instanceof Integer value) {
            long oid = Integer.toUnsignedLong(value);
            return new Expr.Const(target, -1, oid, constant.location());
        }
        // Relabel a reg* value as oid first, or its text form would be a name.
        boolean isFromInteger = target != Oids.INT4;
        int first = isFromInteger ? Oids.OID : target;
        Expr plain =
                isFromInteger || expression.type() == Oids.OID
                        ? expression
                        : new Expr.Relabel(expression, Oids.OID, -1, Form.IMPLICIT_CAST, 0);
        var converted = new Expr.CoerceViaText(plain, first, -1, mode.form(), mode.location());
        return first == target
                ? converted
                : new Expr.Relabel(hidden(converted), target, -1, mode.form(), mode.location());
    }

    /// Builds the call of a cast function. Its optional second and third arguments are the typmod
    /// and whether the cast is explicit.
    private Expr callCast(
            int function, Expr expression, int target, int typmod, CoercionMode mode) {
        var procedure = ProcedureCatalog.get(analysis.catalog, function);
        int parameters = procedure.argumentTypes().size();
        var length = new Expr.Const(Oids.INT4, -1, typmod, 0);
        var isExplicit = new Expr.Const(Oids.BOOL, -1, mode.context() == Context.EXPLICIT, 0);
        List<Expr> arguments =
                switch (parameters) {
                    case 1 -> List.of(expression);
                    case 2 -> List.of(expression, length);
                    default -> List.of(expression, length, isExplicit);
                };
        int shown = parameters > 1 ? typmod : -1;
        return new Expr.FunctionCall(
                function,
                target,
                shown,
                false,
                false,
                procedure.volatility() == Volatility.VOLATILE,
                mode.form(),
                arguments,
                null,
                mode.location());
    }

    private Expr eachElement(Expr expression, int target, int typmod, CoercionMode mode) {
        int source = types.baseElement(expression.type());
        var element = new Expr.CaseValue(source, expression.typmod());
        var converted = toTarget(element, types.element(target), typmod, mode);
        if (converted == null) {
            throw cannotCast(expression.type(), target).at(mode.location());
        }
        return new Expr.CoerceArray(
                expression, converted, target, converted.typmod(), mode.form(), mode.location());
    }

    /// Coerces a condition to boolean. `construct`, such as WHERE or AND, appears in errors.
    Expr toBoolean(Expr expression, String construct) {
        return toSpecific(expression, Oids.BOOL, construct);
    }

    Expr toSpecific(Expr expression, int target, String construct) {
        var result = expression;
        if (expression.type() != target) {
            result = toTarget(expression, target, -1, CoercionMode.assignment(0));
            if (result == null) {
                throw SqlErrors.typeMismatch(
                                "argument of %s must be type %s, not type %s"
                                        .formatted(
                                                construct,
                                                types.name(target),
                                                types.name(expression.type())))
                        .at(ExprLocations.of(expression));
            }
        }
        if (SetReturningCalls.isIn(result)) {
            throw SqlErrors.typeMismatch("argument of " + construct + " must not return a set")
                    .at(ExprLocations.of(expression));
        }
        return result;
    }
}
