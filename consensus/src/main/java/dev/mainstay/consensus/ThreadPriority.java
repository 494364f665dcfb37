package dev.mainstay.consensus;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a thread a larger share of busy processors, where Linux allows it: with `CAP_SYS_NICE`, or
/// within `RLIMIT_NICE`. The JVM ignores [Thread#setPriority] on Linux.
///
/// All sessions of a cluster wait for a few threads of each node. With equal priorities, each of
/// those threads would get no more processor time than any one of a hundred busy sessions.
@SuppressWarnings("restricted") // calls the C library
public final class ThreadPriority {

    private static final Logger LOG = LoggerFactory.getLogger(ThreadPriority.class);

    /// Ten steps of the nice value give a thread the weight of nine others.
    private static final int NICE_CHANGE = -10;

    /// Keeps threads that this thread starts from inheriting its priority.
    private static final int SCHED_RESET_ON_FORK = 0x4000_0000;

    private static final int PRIO_PROCESS = 0;
    private static final int CALLING_THREAD = 0;

    /// The functions, which are linked at the first use.
    private static final class Libc {
        static final MethodHandle GET_POLICY = link("sched_getscheduler", JAVA_INT);
        static final MethodHandle SET_POLICY =
                link("sched_setscheduler", JAVA_INT, JAVA_INT, ADDRESS);
        static final MethodHandle GET_NICE = link("getpriority", JAVA_INT, JAVA_INT);
        static final MethodHandle SET_NICE = link("setpriority", JAVA_INT, JAVA_INT, JAVA_INT);
    }

    private ThreadPriority() {}

    /// Raises the priority of the calling thread, a platform thread that calls this once.
    public static void tryRaise() {
        tryRaise(CALLING_THREAD, SCHED_RESET_ON_FORK);
    }

    /// Raises the priority of the JVM's first compiler, and of the threads that work while the JVM
    /// pauses. Called once, when a node's process starts.
    ///
    /// A node that is busy from its first second would otherwise interpret its code for minutes,
    /// and stay busy for that very reason. Beside busy processes, a short garbage collection would
    /// outlast the election timeout. The JVM starts further collector threads from its VM thread,
    /// whose priority they inherit.
    public static void tryRaiseJvm() {
        try (var threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
            for (var thread : threads) {
                var name = nameOf(thread);
                int id = Integer.parseInt(thread.getFileName().toString());
                if (name.startsWith("C1 Compiler")) {
                    tryRaise(id, SCHED_RESET_ON_FORK);
                } else if (name.startsWith("VM Thread") || name.startsWith("GC Thread")) {
                    tryRaise(id, 0);
                }
            }
        } catch (IOException e) {
            LOG.debug("the JVM's threads keep their priority", e);
        }
    }

    /// Returns an empty name if the thread has ended.
    private static String nameOf(Path thread) {
        try {
            return Files.readString(thread.resolve("comm"));
        } catch (IOException _) {
            return "";
        }
    }

    private static void tryRaise(int thread, int policyFlags) {
        if (!System.getProperty("os.name").equals("Linux")) {
            return;
        }
        try (var arena = Arena.ofConfined()) {
            int policy = (int) Libc.GET_POLICY.invokeExact(thread) | policyFlags;
            if ((int) Libc.SET_POLICY.invokeExact(thread, policy, arena.allocate(JAVA_INT)) == 0) {
                int nice = (int) Libc.GET_NICE.invokeExact(PRIO_PROCESS, thread);
                var _ = (int) Libc.SET_NICE.invokeExact(PRIO_PROCESS, thread, nice + NICE_CHANGE);
            }
        } catch (Throwable e) {
            LOG.debug("a thread keeps its priority", e);
        }
    }

    private static MethodHandle link(String name, MemoryLayout... arguments) {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, arguments));
    }
}
