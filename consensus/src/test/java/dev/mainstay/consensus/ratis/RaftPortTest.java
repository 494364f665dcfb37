package dev.mainstay.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.lease.LeaseAnswer;
import dev.mainstay.support.Await;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Two real ports exchange messages, and fakes answer the requests.
class RaftPortTest {

    private static final MemberId CALLER = new MemberId("n1", 1);
    private static final RaftPeerId CALLED_ID =
            RaftPeerId.valueOf(new MemberId("n2", 2).toString());

    private interface Answers {

        CompletableFuture<AppendEntriesReplyProto> to(long callId) throws IOException;
    }

    private final List<RaftPort> ports = new ArrayList<>();

    private final List<Integer> entryCounts = new CopyOnWriteArrayList<>();

    private RaftPort open(Answers answers) throws IOException {
        var server =
                (RaftServer)
                        Proxy.newProxyInstance(
                                RaftServer.class.getClassLoader(),
                                new Class<?>[] {RaftServer.class},
                                (_, method, arguments) -> {
                                    if (method.getName().equals("appendEntriesAsync")) {
                                        var request = (AppendEntriesRequestProto) arguments[0];
                                        entryCounts.add(request.getEntriesCount());
                                        return answers.to(request.getServerRequest().getCallId());
                                    }
                                    if (method.getName().equals("getId")) {
                                        return CALLED_ID;
                                    }
                                    throw new IOException("no group here");
                                });
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        var port =
                new RaftPort(
                        server,
                        PeerRequests.toRatis(server),
                        new MainstayRpc(),
                        new MainstayRpc.Port(
                                address, PeerEncryption.NONE, RaftPort.NetworkFaults.WHOLE));
        ports.add(port);
        port.start();
        return port;
    }

    @AfterEach
    void close() throws IOException {
        for (var port : ports) {
            port.close();
        }
    }

    private static CompletableFuture<AppendEntriesReplyProto> confirmed(long upTo) {
        return CompletableFuture.completedFuture(
                AppendEntriesReplyProto.newBuilder().setMatchIndex(upTo).build());
    }

    private static long ask(RaftPort port, long callId) throws IOException {
        var address = "127.0.0.1:" + port.getInetSocketAddress().getPort();
        try (var connection =
                new MemberConnection(
                        WireFormat.Kind.ENTRIES, CALLED_ID, () -> address, PeerEncryption.NONE)) {
            return connection
                    .ask(request(callId), AppendEntriesReplyProto.parser())
                    .getMatchIndex();
        }
    }

    private static AppendEntriesRequestProto request(long callId) {
        var request = AppendEntriesRequestProto.newBuilder();
        request.getServerRequestBuilder()
                .setRequestorId(RaftPeerId.valueOf(CALLER.toString()).toByteString())
                .setReplyId(CALLED_ID.toByteString())
                .setCallId(callId)
                .getRaftGroupIdBuilder()
                .setId(ByteString.copyFromUtf8("sixteen bytes id"));
        return request.build();
    }

    @Test
    void whatIsAsked_isAnswered() throws IOException {
        var port = open(RaftPortTest::confirmed);

        assertThat(ask(port, 7)).isEqualTo(7);
    }

    @Test
    void requestsThatQueueBehindASlowOne_areStoredTogether_andAcknowledgedOneByOne()
            throws IOException {
        var late = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);
        var port =
                open(index ->
                        confirmed(index + entryCounts.getLast() - 1)
                                .thenApplyAsync(reply -> reply, late));
        var sent = new ByteArrayOutputStream();
        sent.write(WireFormat.greeting(WireFormat.Kind.ENTRIES, CALLED_ID));
        for (int index = 1; index <= 5; index++) {
            var request = request(index).toBuilder().setLeaderTerm(index < 5 ? 1 : 2);
            request.getPreviousLogBuilder().setIndex(index - 1);
            request.addEntriesBuilder().setIndex(index);
            sent.write(WireFormat.request(request.build()));
        }

        var acknowledged = new ArrayList<Long>();
        try (var socket = new Socket()) {
            socket.connect(port.getInetSocketAddress());
            sent.writeTo(socket.getOutputStream());
            var in = new DataInputStream(socket.getInputStream());
            while (acknowledged.size() < 5) {
                var reply = WireFormat.answer(in);
                if (reply != null) {
                    acknowledged.add(AppendEntriesReplyProto.parseFrom(reply).getMatchIndex());
                }
            }
        }

        assertThat(entryCounts).containsExactly(1, 3, 2, 1, 1);
        assertThat(acknowledged).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void aFollowerOfAnOldRelease_isRefused() throws IOException {
        // Release 0.4 adds the fields of leases to Ratis' refusal of the term.
        var refusal =
                AppendEntriesReplyProto.newBuilder()
                        .setServerReply(RaftRpcReplyProto.getDefaultInstance())
                        .build();
        var reply = LeaseFields.with(refusal, new LeaseAnswer(0, 0, 0));
        var address =
                "127.0.0.1:"
                        + open(_ -> CompletableFuture.completedFuture(reply))
                                .getInetSocketAddress()
                                .getPort();
        var self = RaftGroupMemberId.valueOf(RatisTypes.peerId(CALLER), RaftGroupId.randomId());
        try (var connection =
                new MemberConnection(
                        WireFormat.Kind.HEARTBEAT, CALLED_ID, () -> address, PeerEncryption.NONE)) {
            assertThatThrownBy(() -> new ReleaseCheck().require(self, CALLED_ID, connection))
                    .hasMessage(ReleaseCheck.TOO_OLD);
        }
    }

    @Test
    void whoeverCannotAnswer_saysWhy() throws IOException {
        var port =
                open(callId -> {
                    throw new IOException("disk full");
                });

        assertThatThrownBy(() -> ask(port, 7))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("disk full");
    }

    /// The answer takes longer than a connection's idle timeout.
    @Test
    void anAnswerThatTakesLong_isAwaited() throws IOException {
        var port =
                open(callId -> {
                    var late = CompletableFuture.delayedExecutor(4, TimeUnit.SECONDS);
                    return CompletableFuture.supplyAsync(() -> callId, late)
                            .thenCompose(RaftPortTest::confirmed);
                });

        assertThat(ask(port, 7)).isEqualTo(7);
    }

    /// The sender's write returns at once, and the bytes arrive slowly. At 4 Mbit/s a large request
    /// takes longer than a connection's idle timeout.
    @Test
    void aRequestOverASlowLine_arrives() throws IOException {
        var port = open(RaftPortTest::confirmed);
        var address = "127.0.0.1:" + port.getInetSocketAddress().getPort();
        var request = request(7).toBuilder();
        request.addEntriesBuilder()
                .setIndex(7)
                .getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(new byte[2 << 20]));
        try (var connection =
                new MemberConnection(
                        WireFormat.Kind.ENTRIES, CALLED_ID, () -> address, new SlowLine())) {
            var answer = connection.ask(request.build(), AppendEntriesReplyProto.parser());

            assertThat(answer.getMatchIndex()).isEqualTo(7);
        }
    }

    /// Takes everything at once, and delivers a piece every 110 ms.
    private static final class SlowLine implements PeerEncryption {

        @Override
        public Streams secureOutgoing(Socket connected, MemberId member, String host)
                throws IOException {
            var out = connected.getOutputStream();
            var slow =
                    new OutputStream() {
                        private int pieces;

                        @Override
                        public void write(int b) {
                            write(new byte[] {(byte) b}, 0, 1);
                        }

                        @Override
                        public void write(byte[] bytes, int from, int length) {
                            var piece = Arrays.copyOfRange(bytes, from, from + length);
                            CompletableFuture.delayedExecutor(
                                            110L * pieces++, TimeUnit.MILLISECONDS)
                                    .execute(() -> deliver(piece));
                        }

                        private void deliver(byte[] piece) {
                            try {
                                out.write(piece);
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        }
                    };
            return new Streams(connected.getInputStream(), slow);
        }

        @Override
        public Streams secureIncoming(Socket accepted) throws IOException {
            return Streams.plain(accepted);
        }
    }

    @Test
    void aConnectionThatBroke_isMadeAnew() throws IOException {
        var first = open(RaftPortTest::confirmed);
        var second = open(RaftPortTest::confirmed);
        var at = new ArrayList<>(List.of(first, second));
        try (var connection =
                new MemberConnection(
                        WireFormat.Kind.HEARTBEAT,
                        CALLED_ID,
                        () -> "127.0.0.1:" + at.getFirst().getInetSocketAddress().getPort(),
                        PeerEncryption.NONE)) {
            var answers = AppendEntriesReplyProto.parser();
            assertThat(connection.ask(request(1), answers).getMatchIndex()).isEqualTo(1);
            first.close();
            at.removeFirst();

            assertThatThrownBy(() -> connection.ask(request(2), answers))
                    .isInstanceOf(IOException.class);
            assertThat(connection.ask(request(3), answers).getMatchIndex()).isEqualTo(3);
        }
    }

    /// The stranger may be a browser, a port scanner or a member of a later version.
    @Test
    void aStranger_isHungUpOn_andOthersAreServed() throws Exception {
        var called = open(RaftPortTest::confirmed);
        try (var stranger = new Socket()) {
            stranger.connect(called.getInetSocketAddress());
            stranger.getOutputStream()
                    .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            Await.until("it is hung up on", () -> isOver(stranger));
        }

        assertThat(ask(called, 7)).isEqualTo(7);
    }

    /// Returns a greeting, and the first bytes of a request of the maximum length.
    private static byte[] beginning() {
        var greeting = WireFormat.greeting(WireFormat.Kind.ENTRIES, CALLED_ID);
        return ByteBuffer.allocate(greeting.length + 5)
                .put(greeting)
                .putInt(WireFormat.BYTES_MAX)
                .array();
    }

    private static Stream<Arguments> whoWait() {
        var greeting = WireFormat.greeting(WireFormat.Kind.ENTRIES, CALLED_ID);
        return Stream.of(
                arguments(named("who say nothing", new byte[0]), RaftPort.UNIDENTIFIED_MAX),
                arguments(named("who ask nothing", greeting), RaftPort.SILENT_MAX),
                arguments(named("who do not come to an end", beginning()), RaftPort.SENDING_MAX));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("whoWait")
    void thoseWhoWait_fillNoMemory_andKeepNoMemberOut(byte[] says, int max) throws Exception {
        var called = open(RaftPortTest::confirmed);
        var waiting = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 3 * max; i++) {
                waiting.add(stranger(called, says));
            }

            Await.until(
                    "the others are hung up on",
                    () -> waiting.stream().filter(RaftPortTest::isOver).count() >= 2L * max);
            assertThat(ask(called, 7)).isEqualTo(7);
        } finally {
            close(waiting);
        }
    }

    /// A member reads no large request from a caller that does not know the member's id.
    @Test
    void aStrangerWhoKnowsTheProtocol_isHungUpOn() throws Exception {
        var called = open(RaftPortTest::confirmed);
        var other = RaftPeerId.valueOf("n2.0000000000000003");
        try (var stranger = stranger(called, WireFormat.greeting(WireFormat.Kind.ENTRIES, other))) {
            Await.until("it is hung up on", () -> isOver(stranger));
        }
    }

    private static Socket stranger(RaftPort called, byte[] says) throws IOException {
        var socket = new Socket();
        socket.connect(called.getInetSocketAddress());
        socket.getOutputStream().write(says);
        return socket;
    }

    private static void close(List<Socket> sockets) throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }

    private static boolean isOver(Socket socket) {
        try {
            socket.setSoTimeout(10);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            // The connection was reset, because the member closed it with unread bytes.
            return true;
        }
    }
}
