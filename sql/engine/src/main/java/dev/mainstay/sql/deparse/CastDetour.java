package dev.mainstay.sql.deparse;

import dev.mainstay.sql.catalog.UserCast;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.List;

/// Keeps a conversion through text when CREATE CAST gives its two types a cast. The text then goes
/// by way of another string type: `state::text` becomes `state::varchar::text`. That is plain SQL,
/// so it means the same in a dump and to a node of any release.
final class CastDetour {

    /// The string types that, without a length, hold any text unchanged.
    private static final List<Integer> STRINGS = List.of(Oids.VARCHAR, Oids.TEXT);

    private CastDetour() {}

    /// Returns what to write as the argument of a cast: usually its own argument.
    @SuppressWarnings("ReferenceEquality") // Only DDL passes two states of the catalog.
    static Expr argument(CurrentNames names, Expr expression, CastNode cast) {
        var argument = cast.argument();
        if (names.before() == names.objects().catalog()) {
            return argument;
        }
        var catalog = names.objects().catalog();
        boolean isArray = expression instanceof Expr.CoerceArray;
        var conversion =
                expression instanceof Expr.CoerceArray array
                        ? innermost(array.element())
                        : expression;
        if (!(conversion instanceof Expr.CoerceViaText viaText)
                || !(hasNewCast(names, viaText.argument().type(), viaText.type())
                        || hasNewCast(names, argument.type(), cast.type()))) {
            return argument;
        }
        int source = catalog.baseOid(viaText.argument().type());
        boolean isToString = catalog.requireType(viaText.type()).category() == TypeCategory.STRING;
        for (int string : STRINGS) {
            int target = isToString ? string : viaText.type();
            if (CastCatalog.of(catalog, isToString ? source : string, target) == null) {
                int type = isArray ? catalog.requireType(string).array() : string;
                if (!hasNewCast(names, argument.type(), type)
                        && !hasNewCast(names, type, cast.type())) {
                    return new Expr.Relabel(argument, type, -1, Expr.Form.EXPLICIT_CAST, 0);
                }
            }
        }
        return argument;
    }

    /// Returns what to show as the arguments of a call. A call that is older than a cast which it
    /// would imply today goes around that cast: `state || 'a'` is shown as `state::varchar || 'a'`.
    @SuppressWarnings("ReferenceEquality") // Only DDL passes two states of the catalog.
    static List<Expr> arguments(CurrentNames names, int function, List<Expr> arguments) {
        var catalog = names.objects().catalog();
        if (names.before() != catalog) {
            return arguments;
        }
        return arguments.stream()
                .map(argument ->
                        UserCast.isImpliedBy(catalog, function, argument.type())
                                ? new Expr.CoerceViaText(
                                        argument, Oids.VARCHAR, -1, Expr.Form.EXPLICIT_CAST, 0)
                                : argument)
                .toList();
    }

    /// Reports the conversions that a cast of an array applies to each element.
    static void eachConversion(Expr element, DefinitionChecks checks) {
        for (var cast = CastNode.of(element); cast != null; cast = CastNode.of(cast.argument())) {
            checks.conversion(cast.argument().type(), cast.type());
        }
    }

    /// Returns the first step of the conversion of an array's element.
    private static Expr innermost(Expr element) {
        var cast = CastNode.of(element);
        return cast == null || cast.argument() instanceof Expr.CaseValue
                ? element
                : innermost(cast.argument());
    }

    private static boolean hasNewCast(CurrentNames names, int source, int target) {
        int from = names.before().baseOid(source);
        return UserCast.find(names.objects().catalog(), from, target) != null
                && UserCast.find(names.before(), from, target) == null;
    }
}
