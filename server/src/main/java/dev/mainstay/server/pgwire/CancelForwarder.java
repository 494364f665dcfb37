package dev.mainstay.server.pgwire;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Forwards a CancelRequest to the node that has the session, because a load balancer may deliver
/// it to any node.
public final class CancelForwarder implements PgPort.RemoteCancel {

    private static final Logger LOG = LoggerFactory.getLogger(CancelForwarder.class);
    private static final int CANCEL = 80_877_102;
    private static final int MESSAGE_BYTES = 16;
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
    public void cancel(int node, int processId, int key) {
        for (var member : membership.get().members()) {
            if (number(member.id()) == node && !member.id().equals(self)) {
                send(member.sqlAddress(), processId, key);
            }
        }
    }

    private static void send(String address, int processId, int key) {
        int colon = address.lastIndexOf(':');
        var to =
                new InetSocketAddress(
                        address.substring(0, colon),
                        Integer.parseInt(address.substring(colon + 1)));
        try (var socket = new Socket()) {
            socket.connect(to, TIMEOUT_MILLIS);
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(MESSAGE_BYTES);
            out.writeInt(CANCEL);
            out.writeInt(processId);
            out.writeInt(key);
            out.flush();
        } catch (IOException e) {
            LOG.debug("a statement on another node could not be cancelled", e);
        }
    }
}
