package dev.mainstay.sql.function;

import dev.mainstay.sql.kind.RoutineKind;
import dev.mainstay.sql.kind.Volatility;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A function, aggregate, window function or procedure, as `pg_proc` describes it.
///
/// @param kind f function, a aggregate, w window function, p procedure
/// @param volatility i immutable, s stable, v volatile
/// @param variadic the element type of a VARIADIC parameter, 2276 for "any", or 0
/// @param allTypes of all parameters, OUT ones included; empty if all are IN
/// @param modes one letter a parameter of `allTypes` (i o b v t); empty if all are IN
/// @param names empty where parameters have none
/// @param defaults SQL of the last IN parameters' defaults, in order
/// @param source see [Builtins]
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
        String modes,
        List<String> names,
        List<String> defaults,
        int returnType,
        String source) {

    public @Nullable Fn implementation() {
        return source.equals(RoutineCalls.SOURCE)
                ? RoutineCalls.function(this)
                : Builtins.function(source);
    }
}
