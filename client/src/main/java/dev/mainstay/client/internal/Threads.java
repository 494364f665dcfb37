package dev.mainstay.client.internal;

import java.lang.reflect.Method;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/// Creates threads for work that mostly waits: virtual threads from Java 21 on, and daemon threads
/// before.
public final class Threads {

    private static final @Nullable Virtual VIRTUAL = Virtual.find();

    /// Reuses threads where there are no virtual ones. It has no limit, because tasks may wait for
    /// each other.
    private static final @Nullable Executor POOL =
            Runtime.version().feature() >= 21
                    ? null
                    : Executors.newCachedThreadPool(run -> unstarted("mainstay-worker", run));

    private Threads() {}

    /// `Thread.ofVirtual().name(…).unstarted(…)`, which Java 17 cannot compile.
    private record Virtual(Method ofVirtual, Method name, Method unstarted) {

        static @Nullable Virtual find() {
            try {
                var builder = Class.forName("java.lang.Thread$Builder");
                return new Virtual(
                        Thread.class.getMethod("ofVirtual"),
                        builder.getMethod("name", String.class),
                        builder.getMethod("unstarted", Runnable.class));
            } catch (ReflectiveOperationException e) {
                return null;
            }
        }

        Thread make(String name, Runnable run) throws ReflectiveOperationException {
            var builder = this.name.invoke(ofVirtual.invoke(null), name);
            return (Thread) unstarted.invoke(builder, run);
        }
    }

    public static Thread unstarted(String name, Runnable run) {
        if (VIRTUAL != null) {
            try {
                return VIRTUAL.make(name, run);
            } catch (ReflectiveOperationException e) {
                // A preview feature of Java 19 and 20 that is not switched on.
            }
        }
        var thread = new Thread(run, name);
        thread.setDaemon(true);
        return thread;
    }

    public static void start(String name, Runnable run) {
        if (POOL == null) {
            unstarted(name, run).start();
        } else {
            POOL.execute(run);
        }
    }
}
