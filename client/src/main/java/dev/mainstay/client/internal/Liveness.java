package dev.mainstay.client.internal;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Knows whether a node's port answers. All clients in a process share this knowledge. Thread-safe.
///
/// A client that waits cannot tell a slow statement from a frozen node. So it calls [#probe] while
/// it waits, and leaves the node when [#isSilent] says so. Nothing is probed while nobody waits.
public final class Liveness {

    /// How often a waiting client calls [#probe].
    public static final int PROBE_MILLIS = 250;

    private static final int SILENT_MILLIS = 1_500;
    private static final int GSS_ENCRYPTION_REQUEST = 80_877_104;
    private static final ConcurrentHashMap<String, Liveness> PORTS = new ConcurrentHashMap<>();

    private enum State {
        UNKNOWN,
        ANSWERING,
        REFUSING,
        SILENT
    }

    private final String address;
    private State state = State.UNKNOWN;
    private long learnedNanos = System.nanoTime();
    private boolean isProbing;

    private Liveness(String address) {
        this.address = address;
    }

    /// Returns the knowledge about the SQL port at `host:port`.
    public static Liveness ofSql(String address) {
        return PORTS.computeIfAbsent(address, Liveness::new);
    }

    /// Starts a probe, unless one is running or has just ended. Does not wait.
    public synchronized void probe() {
        if (!isProbing && (state == State.UNKNOWN || ageMillis() >= PROBE_MILLIS / 2)) {
            isProbing = true;
            Threads.unstarted("mainstay-probe", () -> learn(ask())).start();
        }
    }

    /// Returns true if the port has recently answered a probe.
    public boolean isAnswering() {
        return recent() == State.ANSWERING;
    }

    /// Returns true if the node has recently ignored a probe, as it does when it is frozen or cut
    /// off. A node that refuses connections is not silent: it may be ending its open transactions.
    public boolean isSilent() {
        return recent() == State.SILENT;
    }

    private synchronized State recent() {
        return ageMillis() < 2 * SILENT_MILLIS ? state : State.UNKNOWN;
    }

    private long ageMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - learnedNanos);
    }

    private synchronized void learn(State seen) {
        state = seen;
        learnedNanos = System.nanoTime();
        isProbing = false;
    }

    /// Sends the one request that a node answers without a login or a TLS handshake.
    private State ask() {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1));
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.substring(0, colon), port), SILENT_MILLIS);
            socket.setSoTimeout(SILENT_MILLIS);
            var request = ByteBuffer.allocate(8).putInt(8).putInt(GSS_ENCRYPTION_REQUEST);
            socket.getOutputStream().write(request.array());
            return socket.getInputStream().read() < 0 ? State.REFUSING : State.ANSWERING;
        } catch (ConnectException e) {
            return State.REFUSING;
        } catch (IOException e) {
            return State.SILENT;
        }
    }
}
