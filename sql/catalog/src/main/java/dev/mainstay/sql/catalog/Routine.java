package dev.mainstay.sql.catalog;

import dev.mainstay.sql.kind.Copyable;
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

/// A user-defined function, procedure or aggregate; a row of `pg_proc`.
///
/// @param returnType the type of one row if it returns a set
/// @param parallel only shown
/// @param cost as it was written, and likewise `rows`
/// @param settings the SET clauses, which apply while it runs
/// @param source the quoted body, or the body as SQL if `isStandard`
/// @param isStandard whether it has a body of the SQL standard: RETURN or BEGIN ATOMIC
/// @param references the objects that a standard body, defaults and types name
/// @param aggregate null unless it is an aggregate, which has no body
@Copyable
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
        List<Relation.Reference> references,
        @Nullable AggregateDefinition aggregate)
        implements CatalogObject, RoutineBuilder.With {

    /// The only library that a function in the language C can name.
    public static final String LIBRARY = "$libdir/tablefunc";

    public Routine {
        parameters = List.copyOf(parameters);
        references = List.copyOf(references);
    }

    /// Returns a new routine without oid, parameters or body, and with PostgreSQL's default
    /// options.
    public static Routine of(int namespace, String name, RoutineKind kind, int owner) {
        return new Routine(
                0,
                namespace,
                name,
                kind,
                owner,
                "",
                List.of(),
                0,
                false,
                Volatility.VOLATILE,
                false,
                false,
                false,
                ParallelSafety.UNSAFE,
                "",
                "",
                Map.of(),
                "",
                false,
                List.of(),
                null);
    }

    /// A parameter, or a column of RETURNS TABLE.
    ///
    /// @param name empty if it has none
    /// @param defaultText SQL, or null
    public record Parameter(
            String name, ParameterMode mode, int type, @Nullable String defaultText) {

        public boolean isInput() {
            return mode == ParameterMode.IN
                    || mode == ParameterMode.INOUT
                    || mode == ParameterMode.VARIADIC;
        }
    }

    /// Returns whether CREATE TYPE made it to construct a range or multirange. Its source then
    /// names a built-in function.
    public boolean isRangeConstructor() {
        return aggregate == null && language.equals("internal");
    }

    /// Returns whether its source is a symbol of [#LIBRARY].
    public boolean isInC() {
        return language.equals("c");
    }

    /// Returns the types of the input parameters, which distinguish overloads.
    public List<Integer> inputTypes() {
        var types = new ArrayList<Integer>(parameters.size());
        for (var parameter : parameters) {
            if (parameter.isInput()) {
                types.add(parameter.type);
            }
        }
        return types;
    }

    /// Returns the name with the input types, which is unique in its schema.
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
