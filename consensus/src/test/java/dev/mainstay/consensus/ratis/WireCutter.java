package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Firewall;
import dev.mainstay.consensus.MemberId;
import java.io.IOException;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Makes one member's Raft port obey a [Firewall]. A connection that lost a message in either
/// direction is silent from then on, and breaks when the wires are healed, as one through a cut
/// cable does; with [Firewall#silently] it stays silent.
final class WireCutter implements RaftPort.NetworkFaults {

    private final MemberId self;
    private final Firewall firewall;
    private final AtomicInteger installRequests;
    private final @Nullable Callable<?> beforePort;

    /// Connections that lost something silently.
    private final Set<Socket> dead = ConcurrentHashMap.newKeySet();

    /// @param installRequests counts how often this member was asked to install a checkpoint
    /// @param beforePort runs when the group has started, and the port has not
    WireCutter(
            MemberId self,
            Firewall firewall,
            AtomicInteger installRequests,
            @Nullable Callable<?> beforePort) {
        this.self = self;
        this.firewall = firewall;
        this.installRequests = installRequests;
        this.beforePort = beforePort;
    }

    @Override
    public void opening() {
        if (beforePort != null) {
            try {
                beforePort.call();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
        }
    }

    @Override
    public void asked(Socket over, MemberId by, WireFormat.Kind kind)
            throws IOException, InterruptedException {
        if (kind == WireFormat.Kind.INSTALL) {
            installRequests.incrementAndGet();
        }
        if (kind == WireFormat.Kind.VOTE) {
            Thread.sleep(firewall.voteDelay());
        }
        boolean isKilled = kind == WireFormat.Kind.ENTRIES && firewall.isDataKilled(self);
        if (isKilled || firewall.isCut(by, self) || dead.contains(over)) {
            lose(over);
        }
    }

    @Override
    public void answering(Socket over, MemberId to) throws IOException, InterruptedException {
        if (firewall.isCut(self, to) || dead.contains(over)) {
            lose(over);
        }
    }

    /// Blocks until the connection ends, and then throws.
    private void lose(Socket over) throws IOException, InterruptedException {
        if (firewall.isSilent()) {
            dead.add(over);
            // Discards all input until the other side closes the connection.
            over.getInputStream().transferTo(java.io.OutputStream.nullOutputStream());
        } else {
            var healed = new CountDownLatch(1);
            firewall.held().add(over);
            firewall.whenHealed(healed::countDown);
            healed.await();
        }
        throw new IOException("cut");
    }
}
