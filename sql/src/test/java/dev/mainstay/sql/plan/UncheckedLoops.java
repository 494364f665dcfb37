package dev.mainstay.sql.plan;

import java.util.ArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Stands for planner code whose author has forgotten to check for interrupts.
public final class UncheckedLoops {

    /// Volatile, so that the compiler cannot remove the allocations.
    private static volatile Object last = "";

    private UncheckedLoops() {}

    /// Allocates garbage while the condition holds.
    public static Object allocateWhile(BooleanSupplier condition) {
        while (condition.getAsBoolean()) {
            for (int i = 0; i < 10_000; i++) {
                last = new long[8];
            }
        }
        return last;
    }

    /// Keeps small objects without end, in a loop that lies in the JDK.
    public static Object fillHeap() {
        var kept = new ArrayList<long[]>();
        Stream.generate(() -> new long[30]).forEach(kept::add);
        return kept;
    }
}
