package dev.mainstay.server.pgwire;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The kernel's hash table of this process' waiting threads. Newer Linux kernels give it four
/// buckets for each processor, and at least 16. With a thousand waiting sessions, every wake-up
/// then walks a long chain. Older kernels have one large table for all processes, and refuse the
/// request.
@SuppressWarnings("restricted") // calls the C library
final class FutexHash {

    /// The table's first size serves so many threads of sessions.
    static final int THREADS_MAX = 48;

    private static final Logger LOG = LoggerFactory.getLogger(FutexHash.class);

    private static final int PR_FUTEX_HASH = 78;
    private static final long SET_SLOTS = 1;
    private static final long BUCKETS = 4096;

    private static final AtomicBoolean IS_REQUESTED = new AtomicBoolean();

    private FutexHash() {}

    /// Enlarges the table, at the first call only. May block for some milliseconds.
    static void enlarge() {
        if (IS_REQUESTED.getAndSet(true) || !System.getProperty("os.name").equals("Linux")) {
            return;
        }
        try {
            var linker = Linker.nativeLinker();
            var prctl =
                    linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("prctl"),
                            FunctionDescriptor.of(
                                    JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                            Linker.Option.firstVariadicArg(1));
            int result = (int) prctl.invokeExact(PR_FUTEX_HASH, SET_SLOTS, BUCKETS, 0L, 0L);
            LOG.debug("prctl(PR_FUTEX_HASH) has returned {}", result);
        } catch (Throwable e) {
            LOG.debug("the futex hash keeps its size", e);
        }
    }
}
