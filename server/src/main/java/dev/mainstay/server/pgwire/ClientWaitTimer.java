package dev.mainstay.server.pgwire;

/// Since when a connection waits for its client in the middle of a message or an answer. Written by
/// the connection's thread, read by any.
final class ClientWaitTimer {

    /// Of [System#nanoTime]; only of meaning while `isOn`.
    private volatile long since;

    private volatile boolean isOn;

    void begin() {
        since = System.nanoTime();
        isOn = true;
    }

    void end() {
        isOn = false;
    }

    /// 0 while it does not wait.
    long nanos() {
        return isOn ? Math.max(1, System.nanoTime() - since) : 0;
    }
}
