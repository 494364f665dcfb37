package dev.mainstay.simulator.machine;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;

/// Marks a public static method that the simulator runs in place of the method of the same name in
/// another class. The receiver, if any, comes first. A parameter of type `Object` matches any type.
@Target(ElementType.METHOD)
public @interface Replaces {

    /// The other class's binary name.
    String value();

    Scope scope() default Scope.SIMULATED_THREADS;

    /// Who gets the replacement.
    enum Scope {
        /// The original method first asks whether its thread is simulated.
        SIMULATED_THREADS,
        /// The original method loses its body.
        ALL_THREADS,
        /// The calls are rewritten. The original may be native, and this package can still call it.
        ALL_CALLS,
        /// Like [#ALL_CALLS], but only outside the JDK.
        APPLICATION_CALLS
    }
}
