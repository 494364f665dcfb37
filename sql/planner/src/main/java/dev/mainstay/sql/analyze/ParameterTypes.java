package dev.mainstay.sql.analyze;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Infers the types of a statement's parameters. An undeclared parameter gets the type that its
/// first use requires, and all other uses must agree. PostgreSQL: `parse_param.c`.
final class ParameterTypes {

    private static final int MAX_NUMBER = 65_535;

    /// The types of `$1`, `$2`, …; null if the statement may have no parameters.
    private final @Nullable List<Integer> types;

    /// The references that have not been coerced to a type yet.
    private final IdentityHashMap<Expr.Param, Boolean> undecided = new IdentityHashMap<>();

    private @Nullable TypeCatalog catalog;

    private ParameterTypes(@Nullable List<Integer> types) {
        this.types = types;
    }

    static ParameterTypes none() {
        return new ParameterTypes(null);
    }

    static ParameterTypes of(AnalyzerContext context) {
        var declared = context.parameterTypes();
        if (declared == null) {
            return none();
        }
        var parameters = new ParameterTypes(new ArrayList<>());
        declared.forEach(type -> parameters.add(type == 0 ? Oids.UNKNOWN : type));
        parameters.catalog = new TypeCatalog(context.catalog());
        return parameters;
    }

    private void add(int type) {
        if (types != null) {
            types.add(type);
        }
    }

    /// Lets the statement decide the type of a parameter that the client declared as void.
    void forgetVoid(int number) {
        if (types != null
                && number >= 1
                && number <= types.size()
                && types.get(number - 1) == Oids.VOID) {
            types.set(number - 1, Oids.UNKNOWN);
        }
    }

    Expr reference(int number, int location) {
        if (types == null || number <= 0 || number > MAX_NUMBER) {
            throw StatementErrors.noParameter(number).at(location);
        }
        while (types.size() < number) {
            types.add(Oids.UNKNOWN);
        }
        int type = types.get(number - 1);
        var reference = new Expr.Param(number, false, type, -1, location);
        if (type == Oids.UNKNOWN) {
            undecided.put(reference, true);
        }
        return reference;
    }

    /// Gives an untyped parameter the type `target`. Throws 42P08 if another use has chosen another
    /// type.
    Expr coerce(Expr.Param reference, int target, int location) {
        if (types == null) {
            return reference;
        }
        int known = types.get(reference.number() - 1);
        if (known == Oids.UNKNOWN) {
            types.set(reference.number() - 1, target);
        } else if (known != target && catalog != null) {
            throw new SqlException(
                            SqlState.AMBIGUOUS_PARAMETER,
                            "inconsistent types deduced for parameter $" + reference.number())
                    .withDetail(catalog.name(known) + " versus " + catalog.name(target))
                    .at(reference.location());
        }
        undecided.remove(reference);
        int place =
                location > 0 && location < reference.location() ? location : reference.location();
        return new Expr.Param(reference.number(), false, target, -1, place);
    }

    /// Returns the inferred types after the whole statement is analyzed. Throws if any is still
    /// unknown.
    List<Integer> finish() {
        if (types == null) {
            return List.of();
        }
        for (var reference : undecided.keySet()) {
            if (types.get(reference.number() - 1) != Oids.UNKNOWN) {
                throw undetermined(SqlState.AMBIGUOUS_PARAMETER, reference.number())
                        .at(reference.location());
            }
        }
        for (int i = 0; i < types.size(); i++) {
            if (types.get(i) == Oids.UNKNOWN) {
                throw undetermined(SqlState.INDETERMINATE_DATATYPE, i + 1);
            }
        }
        return List.copyOf(types);
    }

    private static SqlException undetermined(SqlState state, int number) {
        return new SqlException(state, "could not determine data type of parameter $" + number);
    }
}
