package dev.mainstay.simulator.machine;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/// The private parts of JDK 25's virtual threads that the scheduler needs. It takes over the two
/// jobs for which the JDK has threads of its own: timeouts, and waking the waiters of monitors.
public final class VirtualThreads {

    private static final String NAME = "java.lang.VirtualThread";

    private static final Constructor<?> NEW;
    private static final VarHandle STATE;
    private static final VarHandle IS_LISTED;
    private static final VarHandle NEXT;
    private static final Method TAKE_LIST;
    private static final Method UNBLOCK;
    private static final List<Field> REFERENCES;
    private static final int BLOCKED;
    private static final int WAIT;
    private static final int TIMED_WAIT;
    private static final int TERMINATED;

    static {
        try {
            var type = Class.forName(NAME);
            var lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            NEW =
                    open(
                            type.getDeclaredConstructor(
                                    Executor.class, String.class, int.class, Runnable.class));
            STATE = lookup.findVarHandle(type, "state", int.class);
            IS_LISTED = lookup.findVarHandle(type, "onWaitingList", boolean.class);
            NEXT = lookup.findVarHandle(type, "next", type);
            TAKE_LIST = open(type.getDeclaredMethod("takeVirtualThreadListToUnblock"));
            UNBLOCK = open(type.getDeclaredMethod("unblock"));
            BLOCKED = open(type.getDeclaredField("BLOCKED")).getInt(null);
            WAIT = open(type.getDeclaredField("WAIT")).getInt(null);
            TIMED_WAIT = open(type.getDeclaredField("TIMED_WAIT")).getInt(null);
            TERMINATED = open(type.getDeclaredField("TERMINATED")).getInt(null);
            REFERENCES =
                    List.of(
                            open(type.getDeclaredField("cont")),
                            open(Thread.class.getDeclaredField("threadLocals")),
                            open(Thread.class.getDeclaredField("parkBlocker")));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the simulator does not know this JDK's virtual threads", e);
        }
    }

    private VirtualThreads() {}

    private static <T extends AccessibleObject> T open(T member) {
        member.setAccessible(true);
        return member;
    }

    private static <T> T reflect(Callable<T> call) {
        try {
            return call.call();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    static Thread create(Executor scheduler, Runnable task) {
        return (Thread) reflect(() -> NEW.newInstance(scheduler, "", 0, task));
    }

    static boolean waitsForMonitor(Thread thread) {
        int state = (int) STATE.get(thread);
        return state == BLOCKED || state == WAIT || state == TIMED_WAIT;
    }

    /// Returns whether the thread needs a monitor that one of the JVM's real threads holds while it
    /// cleans up after a garbage collection.
    static boolean waitsForJvmThread(Thread thread) {
        if ((int) STATE.get(thread) != BLOCKED) {
            return false;
        }
        var where = thread.getStackTrace()[0].getClassName();
        return Stream.of(
                        "jdk.internal.ref.",
                        "java.lang.ref.",
                        "java.nio.BufferCleaner",
                        "java.util.zip.")
                .anyMatch(where::startsWith);
    }

    /// If the thread's monitor has become free, submits all threads of which that is true.
    static void unblockIfDue(Thread waiter) {
        if ((boolean) IS_LISTED.getVolatile(waiter)) {
            for (var next = reflect(() -> TAKE_LIST.invoke(null)); next != null; ) {
                var thread = next;
                next = NEXT.getAndSet(thread, (Object) null);
                IS_LISTED.setVolatile(thread, false);
                var _ = reflect(() -> Optional.ofNullable(UNBLOCK.invoke(thread)));
            }
        }
    }

    /// Drops the stack of a thread that will never run again. The JVM keeps a monitor's waiters for
    /// ever, and with their stacks it would keep a whole node.
    static void abandon(Thread thread) {
        STATE.set(thread, TERMINATED);
        try {
            for (var field : REFERENCES) {
                field.set(thread, null);
            }
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }
}
