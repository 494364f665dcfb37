package dev.mainstay.jepsen.torture;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;

/// Handles Ctrl-C and SIGTERM: the first signal stops the run gracefully, and the second ends the
/// program.
///
/// A shutdown hook would be too late, because the arena's hooks kill the nodes at the same time.
/// `sun.misc.Signal` is not a public API, so it is called by reflection; if it is missing, only the
/// hooks run.
final class Signals {

    private static final int INTERRUPTED = 130;

    private Signals() {}

    /// @param first runs on a JVM thread at the first signal, and must return quickly
    static void onInterrupt(Runnable first) {
        var count = new AtomicInteger();
        Runnable action =
                () -> {
                    if (count.incrementAndGet() == 1) {
                        first.run();
                    } else {
                        System.exit(INTERRUPTED);
                    }
                };
        for (var name : new String[] {"INT", "TERM"}) {
            handle(name, action);
        }
    }

    private static void handle(String name, Runnable action) {
        try {
            var signal = Class.forName("sun.misc.Signal");
            var handler = Class.forName("sun.misc.SignalHandler");
            var proxy =
                    Proxy.newProxyInstance(
                            Signals.class.getClassLoader(),
                            new Class<?>[] {handler},
                            (_, method, _) -> {
                                if (method.getName().equals("handle")) {
                                    action.run();
                                }
                                return null;
                            });
            var made = signal.getConstructor(String.class).newInstance(name);
            var _ = signal.getMethod("handle", signal, handler).invoke(null, made, proxy);
        } catch (ClassNotFoundException
                | NoSuchMethodException
                | InstantiationException
                | IllegalAccessException
                | InvocationTargetException e) {
            // Without a handler, only the shutdown hooks clean up, and the run is not checked.
            assert e != null;
        }
    }
}
