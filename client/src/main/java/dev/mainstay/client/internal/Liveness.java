package dev.mainstay.client.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Knows whether a node's SQL port answers. All clients in a process share this knowledge.
/// Thread-safe.
///
/// A client that waits cannot tell a slow statement from a frozen node. So it calls [#probe] while
/// it waits, and leaves the node when [#isSilent] says so. Nothing is probed while nobody waits.
///
/// A port is silent when two overlapping probes stay unanswered. The wait is counted in ticks, so a
/// pause of this process counts as one tick however long it lasts. Silence of the node's other port
/// ([GrpcLiveness]) shortens the wait, but proves nothing, because a firewall may block one port.
public final class Liveness {

    /// How often a waiting client calls [#probe].
    public static final int PROBE_MILLIS = 250;

    static final int SILENT_TICKS = 6;

    private static final int SILENT_TICKS_OF_SECOND_PORT = 2;
    private static final int SILENT_MILLIS = SILENT_TICKS * PROBE_MILLIS;
    private static final int GSS_ENCRYPTION_REQUEST = 80_877_104;
    private static final ConcurrentHashMap<String, Liveness> PORTS = new ConcurrentHashMap<>();

    private enum State {
        UNKNOWN,
        ANSWERING,
        REFUSING,
        SILENT
    }

    private final NodeAddress address;
    private State state = State.UNKNOWN;
    private long learnedNanos = System.nanoTime();
    private boolean isProbing;
    private long grpcSilentUntil = System.nanoTime();

    private Liveness(String address) {
        this.address = new NodeAddress(address, InetAddress::getByName);
    }

    public NodeAddress address() {
        return address;
    }

    /// Returns the knowledge about the SQL port at `host:port`.
    public static Liveness ofSql(String address) {
        return PORTS.computeIfAbsent(address, Liveness::new);
    }

    /// Starts a probe, unless one is running or has just ended. Does not wait.
    public synchronized void probe() {
        if (!isProbing && (state == State.UNKNOWN || ageMillis() >= PROBE_MILLIS / 2)) {
            isProbing = true;
            Threads.start("mainstay-probe", this::awaitAnswer);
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

    synchronized void noteSilentGrpcPort() {
        grpcSilentUntil = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(4L * SILENT_MILLIS);
    }

    private synchronized boolean isGrpcSilent() {
        return grpcSilentUntil - System.nanoTime() > 0;
    }

    static boolean isProbeDue(int unansweredTicks) {
        return unansweredTicks == 0 || unansweredTicks == SILENT_TICKS / 2;
    }

    static boolean provesSilence(int unansweredTicks, boolean isOtherPortSilent) {
        return unansweredTicks >= (isOtherPortSilent ? SILENT_TICKS_OF_SECOND_PORT : SILENT_TICKS);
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
    }

    private void awaitAnswer() {
        var answered = new CountDownLatch(1);
        try {
            for (int ticks = 0; !provesSilence(ticks, isGrpcSilent()); ticks++) {
                if (isProbeDue(ticks)) {
                    Threads.start("mainstay-probe", () -> report(ask(), answered));
                }
                if (answered.await(PROBE_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            report(State.UNKNOWN, answered);
        } finally {
            endProbing(answered);
        }
    }

    /// Records an answer, even a late one. Only the count of ticks decides on silence.
    private synchronized void report(State seen, CountDownLatch answered) {
        if (seen != State.SILENT) {
            learn(seen);
            answered.countDown();
        }
    }

    private synchronized void endProbing(CountDownLatch answered) {
        isProbing = false;
        if (answered.getCount() > 0) {
            learn(State.SILENT);
        }
    }

    /// Sends the one request that a node answers without a login or a TLS handshake.
    private State ask() {
        try (var socket = new Socket()) {
            socket.connect(address.resolveOrLast(PROBE_MILLIS), 2 * SILENT_MILLIS);
            socket.setSoTimeout(2 * SILENT_MILLIS);
            var request = ByteBuffer.allocate(8).putInt(8).putInt(GSS_ENCRYPTION_REQUEST);
            socket.getOutputStream().write(request.array());
            return socket.getInputStream().read() < 0 ? State.REFUSING : State.ANSWERING;
        } catch (SocketTimeoutException | NoRouteToHostException e) {
            return State.SILENT;
        } catch (IOException e) {
            // A reset, or a lack of sockets in this process, says nothing about open connections.
            return State.REFUSING;
        }
    }
}
