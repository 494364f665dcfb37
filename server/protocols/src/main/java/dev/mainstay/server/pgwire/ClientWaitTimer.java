package dev.mainstay.server.pgwire;

/// Measures how long a connection has been blocked on its client in the middle of reading or
/// writing a message. Written by the connection's thread, read by any.
final class ClientWaitTimer {

    /// By [System#nanoTime]; valid only while `isOn`.
    private volatile long since;

    private volatile boolean isOn;

    void begin() {
        since = System.nanoTime();
        isOn = true;
    }

    void end() {
        isOn = false;
    }

    /// Returns the length of the current wait; 0 if there is none.
    long nanos() {
        return isOn ? Math.max(1, System.nanoTime() - since) : 0;
    }
}
