package dev.mainstay.sql.function;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The implementation of a function. The caller enforces strictness as the catalog declares it, so
/// a strict function never sees a null argument. Arguments and results are the Java values that
/// `sql.type` describes. A VARIADIC parameter arrives as one [dev.mainstay.sql.type.PgArray],
/// except that the arguments of `VARIADIC "any"` arrive one by one.
public sealed interface Fn {

    /// Calls a function that returns one value.
    static @Nullable Object call(Fn function, CallSite call, @Nullable Object[] arguments) {
        return switch (function) {
            case Zero f -> f.call(call);
            case One f -> f.call(call, arguments[0]);
            case Two f -> f.call(call, arguments[0], arguments[1]);
            case Many f -> f.call(call, arguments);
            case Rows _ -> throw new AssertionError("a set of values");
        };
    }

    @FunctionalInterface
    non-sealed interface Zero extends Fn {
        @Nullable Object call(CallSite call);
    }

    @FunctionalInterface
    non-sealed interface One extends Fn {
        @Nullable Object call(CallSite call, @Nullable Object a);
    }

    @FunctionalInterface
    non-sealed interface Two extends Fn {
        @Nullable Object call(CallSite call, @Nullable Object a, @Nullable Object b);
    }

    /// A function with any number of arguments.
    @FunctionalInterface
    non-sealed interface Many extends Fn {
        @Nullable Object call(CallSite call, @Nullable Object[] arguments);
    }

    /// A set-returning function: one value a row; a [dev.mainstay.sql.type.PgRecord] where the
    /// result is composite or has several OUT parameters.
    @FunctionalInterface
    non-sealed interface Rows extends Fn {
        Iterator<@Nullable Object> call(CallSite call, @Nullable Object[] arguments);
    }
}
