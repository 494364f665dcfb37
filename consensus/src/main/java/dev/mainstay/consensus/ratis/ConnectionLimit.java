package dev.mainstay.consensus.ratis;

import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// Limits how many connections may be in a phase that takes memory or a thread. When one more
/// enters, the oldest is closed, since real members pass through quickly. Thread-safe.
final class ConnectionLimit {

    private final int max;
    private final Consumer<Socket> end;

    /// The oldest first.
    private final Deque<Socket> inside = new ArrayDeque<>();

    ConnectionLimit(int max, Consumer<Socket> end) {
        this.max = max;
        this.end = end;
    }

    void enter(Socket connection) {
        Socket oldest = null;
        synchronized (this) {
            inside.add(connection);
            if (inside.size() > max) {
                oldest = inside.poll();
            }
        }
        if (oldest != null) {
            end.accept(oldest);
        }
    }

    synchronized void leave(Socket connection) {
        inside.remove(connection);
    }
}
