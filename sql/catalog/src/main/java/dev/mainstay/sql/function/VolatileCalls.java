package dev.mainstay.sql.function;

import java.util.Objects;
import java.util.Set;

/// Makes every volatile built-in function tell its session before it runs, so that the dry run of a
/// statement has no effects. A function that is added later ends a dry run by default.
final class VolatileCalls {
    /// These functions look for a dry run themselves, or have no effect.
    private static final Set<String> AWARE = Set.of("nextval", "random", "clock_timestamp");

    /// The real run gets the dry run's values of these functions. None may depend on the time, as
    /// `uuidv7` does, because the real run may wait for a lock and reads a newer snapshot.
    private static final Set<String> GENERATORS =
            Set.of("gen_random_uuid", "uuid_generate_v4", "uuidv4");

    private VolatileCalls() {}

    static Fn announced(String name, Fn function) {
        if (AWARE.contains(name)) {
            return function;
        }
        return switch (function) {
            case Fn.Zero f when GENERATORS.contains(name) -> generator(name, f);
            case Fn.Zero f -> (Fn.Zero) call -> f.call(announce(call));
            case Fn.One f -> (Fn.One) (call, a) -> f.call(announce(call), a);
            case Fn.Two f -> (Fn.Two) (call, a, b) -> f.call(announce(call), a, b);
            case Fn.Many f -> (Fn.Many) (call, all) -> f.call(announce(call), all);
            case Fn.Rows f -> (Fn.Rows) (call, all) -> f.call(announce(call), all);
        };
    }

    private static Fn.Zero generator(String name, Fn.Zero function) {
        return call -> call.env().generate(name, () -> Objects.requireNonNull(function.call(call)));
    }

    private static CallSite announce(CallSite call) {
        call.env().beforeEffect();
        return call;
    }
}
