package dev.mainstay.statemachine.storage;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/// Counts how often the calling thread has slept in the kernel, as it does for a disk. Being
/// preempted does not count.
@SuppressWarnings("restricted") // calls the C library
final class ThreadSleeps {
    static final long UNKNOWN = 0;

    private static final int RUSAGE_THREAD = 1;

    /// The longs of Linux's `struct rusage`, and which of them is `ru_nvcsw`.
    private static final int FIELDS = 18;

    private static final int VOLUNTARY_SWITCHES = 16;

    /// The function, which is linked at the first use.
    private static final class Libc {
        static final MethodHandle GET_USAGE =
                Linker.nativeLinker()
                        .downcallHandle(
                                Linker.nativeLinker().defaultLookup().findOrThrow("getrusage"),
                                FunctionDescriptor.of(
                                        ValueLayout.JAVA_INT,
                                        ValueLayout.JAVA_INT,
                                        ValueLayout.ADDRESS),
                                Linker.Option.critical(true));
    }

    private ThreadSleeps() {}

    /// Returns a number that grows with each sleep, or [#UNKNOWN] on other systems than Linux.
    static long count() {
        var usage = new long[FIELDS];
        try {
            int result =
                    (int) Libc.GET_USAGE.invokeExact(RUSAGE_THREAD, MemorySegment.ofArray(usage));
            return result == 0 ? usage[VOLUNTARY_SWITCHES] : UNKNOWN;
        } catch (Throwable _) {
            return UNKNOWN;
        }
    }
}
