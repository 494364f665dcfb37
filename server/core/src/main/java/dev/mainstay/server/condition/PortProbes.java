package dev.mainstay.server.condition;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.ReplicatedLog;
import dev.mainstay.server.condition.FailedConnection.Port;
import dev.mainstay.support.NetworkPartition;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Calls the ports of other members. Each method blocks for a few seconds at most.
///
/// @param shared returns the channel that all calls to a member use
/// @param connect opens a new channel to an address
public record PortProbes(
        ReplicatedLog log,
        Function<Member, ManagedChannel> shared,
        Function<String, ManagedChannel> connect)
        implements MemberWatch.Probes {

    /// A busy member may take this long. [MemberWatch] expects any other to answer sooner.
    private static final int CALL_MILLIS = 4_000;

    /// A new connection takes several round trips.
    private static final int CONNECT_MILLIS = 3_000;

    /// PostgreSQL's GSSENCRequest, which a node declines with one byte before any login.
    private static final int GSSENC_REQUEST = 80_877_104;

    @Override
    public ConditionReport poll(Member member) throws IOException {
        return read(shared.apply(member), member, CALL_MILLIS);
    }

    @Override
    public @Nullable ConditionReport connect(Member member, Port port) throws IOException {
        return switch (port) {
            case GRPC -> readOnNewChannel(member);
            case RAFT -> {
                var bytes = log.askForReport(member);
                yield bytes.length == 0 ? null : ConditionReport.parseFrom(bytes);
            }
            case SQL -> {
                greet(member.sqlAddress());
                yield null;
            }
            case UNRECOGNIZED -> throw new AssertionError(port);
        };
    }

    @Override
    public void reconnect(Member member) {
        replaceConnection(shared.apply(member));
    }

    /// Lets an attempt to connect run to its end. The calls that wait for it would otherwise move
    /// on to each new attempt, and never fail.
    public static void replaceConnection(ManagedChannel channel) {
        if (channel.getState(false) == ConnectivityState.READY) {
            channel.enterIdle();
        }
    }

    private ConditionReport readOnNewChannel(Member member) throws IOException {
        var channel = connect.apply(member.grpcAddress());
        try {
            return read(channel, member, CONNECT_MILLIS);
        } finally {
            channel.shutdownNow();
        }
    }

    private static ConditionReport read(Channel channel, Member member, int millis)
            throws IOException {
        try {
            return ConditionGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                    .read(ConditionRequest.newBuilder().setMember(member.id().number()).build());
        } catch (StatusRuntimeException e) {
            throw new IOException(reason(e), e);
        }
    }

    private static String reason(StatusRuntimeException failure) {
        var cause = failure.getCause();
        if (cause != null) {
            // Netty puts the name of a system call before the system's message.
            return String.valueOf(cause.getMessage())
                    .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
        }
        var status = failure.getStatus();
        return status.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? "no answer"
                : String.valueOf(status.getDescription());
    }

    private static void greet(String address) throws IOException {
        try (var socket = NetworkPartition.newSocket()) {
            socket.connect(Member.socketAddress(address), CONNECT_MILLIS);
            socket.setSoTimeout(CONNECT_MILLIS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(8).putInt(8).putInt(GSSENC_REQUEST).array());
            if (socket.getInputStream().read() < 0) {
                throw new EOFException("the connection was closed");
            }
        }
    }
}
