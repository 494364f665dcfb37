package dev.mainstay.sql.function;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.ParameterMode;
import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A function, aggregate, window function or procedure, as `pg_proc` describes it.
///
/// @param variadic the element type of a VARIADIC parameter, 2276 for "any", or 0
/// @param allTypes the types of all parameters, including OUT; empty if all are IN
/// @param modes one for each parameter of `allTypes`; empty if all are IN
/// @param names empty if the parameters have no names
/// @param defaults the SQL of the last IN parameters' defaults, in order
/// @param source the key in [Builtins]
@Copyable
public record Procedure(
        int oid,
        int namespace,
        String name,
        RoutineKind kind,
        boolean isStrict,
        boolean returnsSet,
        Volatility volatility,
        int variadic,
        List<Integer> argumentTypes,
        List<Integer> allTypes,
        List<ParameterMode> modes,
        List<String> names,
        List<String> defaults,
        int returnType,
        String source)
        implements ProcedureBuilder.With {

    public @Nullable Fn implementation() {
        if (source.equals(RoutineCalls.SOURCE)) {
            return RoutineCalls.function(this);
        }
        var function = Builtins.function(source);
        return function != null && volatility == Volatility.VOLATILE
                ? VolatileCalls.announced(name, function)
                : function;
    }

    /// Returns true for a function that `pg_proc` lists, but whose calls fail with 0A000.
    public boolean isMissing() {
        // `xmlagg` is the only aggregate without an implementation.
        return implementation() == null && (kind == RoutineKind.FUNCTION || returnType == Oids.XML);
    }

    /// Returns true for a built-in function that PostgreSQL 15 lacks. Such a function yields to a
    /// user's function of the same name.
    public boolean isNewer() {
        return BuiltInProcedures.isNewer(oid);
    }

    /// Returns true for a built-in function whose parameters have no names in PostgreSQL 15. A call
    /// with named arguments then counts as one of a [newer][#isNewer] function.
    public boolean hasNewerNames() {
        return name.startsWith("regexp_") && BuiltInProcedures.of(oid) != null;
    }

    /// Returns the names of the parameters that a call passes; none if no parameter has a name.
    public List<String> inputNames() {
        if (modes.isEmpty() || names.isEmpty()) {
            return names;
        }
        return IntStream.range(0, modes.size())
                .filter(i -> modes.get(i).isInput())
                .mapToObj(names::get)
                .toList();
    }

    Procedure inNamespace(int other) {
        return other == namespace ? this : withNamespace(other);
    }
}
