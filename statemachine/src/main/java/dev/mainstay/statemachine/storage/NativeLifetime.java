package dev.mainstay.statemachine.storage;

import java.util.concurrent.atomic.AtomicInteger;

/// Counts the users of a native object, and frees it only after its owner has closed it and the
/// last user has left. A use after free would crash the process.
///
/// Thread-safe. The object is freed once, on the thread that leaves last.
final class NativeLifetime {

    private static final int CLOSED = Integer.MIN_VALUE;

    /// The number of users, including the owner until it closes. Closing adds [#CLOSED].
    private final AtomicInteger state = new AtomicInteger(1);

    private final String name;
    private final Runnable end;

    /// @param name the object's name in error messages
    NativeLifetime(String name, Runnable end) {
        this.name = name;
        this.end = end;
    }

    /// Begins a use, which must end with [#leave].
    void enter() {
        int before = state.get();
        while (true) {
            if (before < 0) {
                throw new StoreClosedException("the " + name + " is closed");
            }
            int seen = state.compareAndExchange(before, before + 1);
            if (seen == before) {
                return;
            }
            before = seen;
        }
    }

    void leave() {
        if (state.decrementAndGet() == CLOSED) {
            end.run();
        }
    }

    boolean isClosed() {
        return state.get() < 0;
    }

    /// Refuses new users from now on. Closing again does nothing.
    void close() {
        int before = state.getAndUpdate(now -> now < 0 ? now : CLOSED + now - 1);
        if (before == 1) {
            end.run();
        }
    }
}
