package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.ParallelSafety;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A function (`kind` f) or procedure (p) that a user made.
///
/// @param returnType of one row, where it returns a set
/// @param volatility i immutable, s stable, v volatile
/// @param parallel u unsafe, r restricted, s safe; no answer depends on it
/// @param cost as it was written; the same holds for `rows`
/// @param settings that hold while it runs
/// @param source what stands between the quotes, or the body as SQL if `isStandard`
/// @param isStandard whether it has a body of the SQL standard: RETURN or BEGIN ATOMIC
/// @param references objects that a standard body, defaults and types name
public record Routine(
        int oid,
        int namespace,
        String name,
        RoutineKind kind,
        int owner,
        String language,
        List<Parameter> parameters,
        int returnType,
        boolean returnsSet,
        Volatility volatility,
        boolean isStrict,
        boolean isSecurityDefiner,
        boolean isLeakproof,
        ParallelSafety parallel,
        String cost,
        String rows,
        Map<String, String> settings,
        String source,
        boolean isStandard,
        List<Relation.Reference> references)
        implements CatalogObject {

    /// A parameter or, with mode t, a column of RETURNS TABLE.
    ///
    /// @param name empty if it has none
    /// @param mode i in, o out, b both, v variadic, t table
    /// @param defaultText SQL, or null
    public record Parameter(
            String name, ParameterMode mode, int type, @Nullable String defaultText) {

        public boolean isInput() {
            return mode == ParameterMode.IN
                    || mode == ParameterMode.INOUT
                    || mode == ParameterMode.VARIADIC;
        }
    }

    /// What callers give, and what tells it from others of its name.
    public List<Integer> inputTypes() {
        var types = new ArrayList<Integer>(parameters.size());
        for (var parameter : parameters) {
            if (parameter.isInput()) {
                types.add(parameter.type);
            }
        }
        return types;
    }

    /// The name with the types, under which there is one in its schema.
    String signature() {
        var text = new StringBuilder(name).append('(');
        for (int type : inputTypes()) {
            text.append(Integer.toUnsignedString(type)).append(',');
        }
        return text.toString();
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.ROUTINE, oid);
    }
}
