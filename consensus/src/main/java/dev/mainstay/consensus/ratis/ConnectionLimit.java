package dev.mainstay.consensus.ratis;

import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/// The connections that are at something which takes memory or a thread: no more than `max`. For
/// one more, the one that has been at it the longest is ended, as members are quick. Any thread.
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
