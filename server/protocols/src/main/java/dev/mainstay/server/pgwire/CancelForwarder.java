package dev.mainstay.server.pgwire;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.support.NetworkPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards a CancelRequest to the node that has the session, because a load balancer may deliver
/// it to any node.
public final class CancelForwarder implements PgPort.RemoteCancel {

    private static final Logger LOG = LoggerFactory.getLogger(CancelForwarder.class);
    private static final int HEADER_BYTES = 12;
    private static final int TIMEOUT_MILLIS = 2_000;
    private static final int NODES = 2_048;

    private final Supplier<Membership> membership;
    private final MemberId self;

    public CancelForwarder(Supplier<Membership> membership, MemberId self) {
        this.membership = membership;
        this.self = self;
    }

    /// Returns the number that identifies a node within process ids.
    public static int number(MemberId member) {
        return (int) Math.floorMod(member.number(), (long) NODES);
    }

    @Override
    public void cancel(int node, int processId, CancelKey key) {
        for (var member : membership.get().members()) {
            if (number(member.id()) == node && !member.id().equals(self)) {
                send(member.sqlAddress(), processId, key);
            }
        }
    }

    private static void send(String address, int processId, CancelKey key) {
        try (var socket = NetworkPartition.newSocket()) {
            socket.connect(Member.socketAddress(address), TIMEOUT_MILLIS);
            var secret = key.bytes();
            var request = ByteBuffer.allocate(HEADER_BYTES + secret.length);
            request.putInt(request.capacity()).putInt(StartupPackets.CANCEL).putInt(processId);
            socket.getOutputStream().write(request.put(secret).array());
            // A client sends its next statement once its own request is closed. That statement must
            // not overtake this request, so wait until the other node has handled it.
            socket.setSoTimeout(TIMEOUT_MILLIS);
            var _ = socket.getInputStream().read();
        } catch (IOException e) {
            LOG.debug("a statement on another node could not be cancelled", e);
        }
    }
}
