package dev.mainstay.jepsen.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.client.proto.LockRequest;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.PutResponse;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.RangeResponse;
import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.WatchCreateRequest;
import dev.mainstay.client.proto.WatchGrpc;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.client.proto.WatchResponse;
import dev.mainstay.jepsen.cluster.Await;
import dev.mainstay.jepsen.cluster.Channels;
import dev.mainstay.jepsen.cluster.Clusters;
import dev.mainstay.jepsen.cluster.KeyValues;
import dev.mainstay.jepsen.cluster.KvCluster;
import dev.mainstay.jepsen.cluster.MainstayCluster;
import dev.mainstay.jepsen.cluster.NodeProcess;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients that break the rules get a clear error or nothing, and nobody else notices.
///
/// After each test every process is the one that was started, and every node answers.
@Tag("blackbox")
@Tag("long")
@Tag("clients")
@Tag("release")
class RudeClientTest {

    private static final int RUDE_NODE = 0;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// Shorter than the timeout for a client that does not read.
    private static final Duration SOON = Duration.ofSeconds(5);

    private static final int IDLE_CONNECTIONS = 1_000;
    private static final byte[] PREFACE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

    private static KvCluster cluster;
    private static List<NodeProcess> processes;

    private ManagedChannel channel;

    @BeforeAll
    static void start() throws IOException {
        cluster = Clusters.startCalm();
        var started = new ArrayList<NodeProcess>();
        for (var node = 0; node < cluster.size(); node++) {
            started.add(cluster.process(node));
        }
        processes = List.copyOf(started);
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @BeforeEach
    void connect() {
        channel = Channels.to(cluster.endpoint(RUDE_NODE));
    }

    @AfterEach
    void nobodyElseNoticed() {
        Channels.close(channel);
        assertServes();
    }

    @Test
    void aMessageThatIsNoProtobuf_isAnError() {
        var garbage = new byte[100];
        new Random(1).nextBytes(garbage);

        var status = statusOf(call("etcdserverpb.KV/Range", garbage));

        assertThat(status.getCode()).isIn(Status.Code.INTERNAL, Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void aTruncatedMessage_isAnError() {
        var whole = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("some key")).build();
        var half = Arrays.copyOf(whole.toByteArray(), 4);

        var status = statusOf(call("etcdserverpb.KV/Range", half));

        assertThat(status.getCode()).isIn(Status.Code.INTERNAL, Status.Code.INVALID_ARGUMENT);
    }

    @Test
    void unknownFields_areIgnored() {
        // Field 1000, a varint.
        var request = new byte[] {(byte) 0x0A, 1, 'k', (byte) 0xC0, (byte) 0x3E, 1};

        assertThat(statusOf(call("etcdserverpb.KV/Range", request)).isOk()).isTrue();
    }

    @Test
    void anUnknownCall_isUnimplemented() {
        for (var name : List.of("etcdserverpb.KV/Nothing", "no.such.Service/Call", "a/b")) {
            assertThat(statusOf(call(name, new byte[0])).getCode())
                    .isEqualTo(Status.Code.UNIMPLEMENTED);
        }
    }

    @Test
    void aValueBeyondTheRequestLimit_isRefused() {
        var status = statusOf(() -> put("big", 1_700_000));

        assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(status.getDescription()).contains("request is too large");
    }

    /// Under the limit as a request, and over it as an entry of the log: it holds the name thrice.
    @Test
    void aLockWithANameOfAMegabyte_isRefused() {
        var name = new byte[1_100_000];
        Arrays.fill(name, (byte) 'n');
        var lock = LockRequest.newBuilder().setName(ByteString.copyFrom(name)).setLease(1).build();

        var status = statusOf(call("v3lockpb.Lock/Lock", lock.toByteArray()));

        assertThat(status.isOk()).isFalse();
        assertThat(statusOf(() -> put("after", 1)).isOk()).isTrue();
    }

    @Test
    void aMessageBeyondTheTransportLimit_isRefused() {
        var status = statusOf(() -> put("bigger", 3_000_000));

        assertThat(status.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void anEmptyKey_isAnErrorOfItsOwn() {
        var status = statusOf(() -> put("", 1));

        assertThat(status.getDescription()).isEqualTo("etcdserver: key is not provided");
    }

    @Test
    void connectionsThatStopInTheMiddle_disturbNobody() throws IOException {
        var open = new ArrayList<Socket>();
        try {
            for (var i = 0; i < 50; i++) {
                var socket = socket(grpcPort());
                // A part of the preface, the preface alone, or a frame that never ends.
                var sent = i % 3 == 0 ? Arrays.copyOf(PREFACE, 10) : PREFACE;
                socket.getOutputStream().write(sent);
                if (i % 3 == 2) {
                    socket.getOutputStream().write(new byte[] {0, 64, 0, 0, 0, 0, 0, 0, 1, 42});
                }
                socket.getOutputStream().flush();
                open.add(socket);
            }
            assertServes();
        } finally {
            close(open);
        }
    }

    /// They are more than a node's native memory or, where they are small, than its heap. Of one
    /// kind all has come but the end of the call.
    @Tag("long")
    @ParameterizedTest(name = "{0}: {1} x {2}, {4} of {3} bytes")
    @CsvSource({
        "etcdserverpb.KV/Put, 500, 1, 1500000, 1040000",
        "etcdserverpb.Watch/Watch, 500, 1, 1500000, 1040000",
        "etcdserverpb.KV/Put, 600, 33, 32000, 31000",
        "etcdserverpb.KV/Put, 600, 33, 31000, 31000",
        "etcdserverpb.KV/Put, 100, 5000, 300, 200",
        "etcdserverpb.Watch/Watch, 1, 400000, 300, 0"
    })
    void requestsThatStopInTheMiddle_disturbNobody(
            String method, int connections, int calls, int bytes, int coming) throws IOException {
        var half = HalfRequest.of(method, calls, putOf(bytes), coming);
        // The oldest of all.
        var silent = new Silent();
        channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT)
                .start(silent, new Metadata());
        var open = new ArrayList<Socket>();
        try {
            for (var i = 0; i < connections; i++) {
                var socket = socket(grpcPort());
                open.add(socket);
                write(socket.getOutputStream(), half);
            }
            assertServes();
            assertThat(silent.end).isNull();
        } finally {
            close(open);
        }
    }

    /// Most of them wait in the middle: a connection takes their headers at once, but not all of
    /// their content.
    @Tag("long")
    @Test
    void aClientThatBeginsAsManyCallsAsItMay_isNoRudeOne() throws InterruptedException {
        int calls = 50_000;
        var puts = KVGrpc.newStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        var answers = new Answers(calls);
        for (var i = 0; i < calls; i++) {
            puts.put(putOf(1_000), answers);
        }

        answers.outstanding.await();
        assertThat(answers.errors).isEmpty();
    }

    /// Those that say nothing are closed after a while; HTTP/2 clients may be silent for ever.
    @Test
    void aThousandIdleConnections_disturbNobody() throws IOException {
        var open = new ArrayList<Socket>();
        try {
            for (var i = 0; i < IDLE_CONNECTIONS; i++) {
                var socket = socket(grpcPort());
                if (i % 2 == 0) {
                    socket.getOutputStream().write(PREFACE);
                    socket.getOutputStream().write(EMPTY_SETTINGS);
                }
                open.add(socket);
            }
            assertServes();
        } finally {
            close(open);
        }
    }

    @Test
    void aWatchThatIsNeverRead_doesNotHoldUpWriters() {
        var call = watch(channel, "unread/", 0, new ClientCall.Listener<>() {});
        try (var other = new KeyValues(cluster.endpoint(RUDE_NODE))) {
            var value = "v".repeat(100_000);
            for (var i = 0; i < 300; i++) {
                other.put("unread/" + i % 10, value);
            }
        }
        assertServes();
        call.cancel("enough", null);
    }

    /// What they were sent and do not take is more than a node's native memory.
    @Test
    @Tag("long")
    void hundredsOfWatchesThatAreNeverRead_holdUpNeitherWritersNorReaders() {
        var first = putTogether("many/", 10);
        for (var i = 0; i < 3; i++) {
            putTogether("many/", 10);
        }
        var rude =
                NettyChannelBuilder.forTarget(cluster.endpoint(RUDE_NODE))
                        .usePlaintext()
                        .flowControlWindow(64 << 10)
                        .build();
        try (var other = new KeyValues(cluster.endpoint(RUDE_NODE))) {
            for (var i = 0; i < 300; i++) {
                watch(rude, "many/", first, new ClientCall.Listener<>() {});
            }
            var small = new Reader();
            small.read(watch(channel, "small/", first, small));
            for (var i = 0; i < 100; i++) {
                other.put("small/" + i, "v");
            }
            Await.until("the small events", SOON, () -> small.events.get() == 100);
            // Who wants much waits at most until those who take nothing are cut off.
            var large = new Reader();
            large.read(watch(channel, "many/", first, large));
            Await.until("the large events", Duration.ofMinutes(1), () -> large.events.get() == 40);
        } finally {
            Channels.close(rude);
        }
    }

    @Test
    void largeRangesThatAreNeverRead_doNotHoldUpOthers() {
        try (var other = new KeyValues(cluster.endpoint(RUDE_NODE))) {
            var value = "v".repeat(100_000);
            for (var i = 0; i < 50; i++) {
                other.put("large/" + i, value);
            }
        }
        var calls = new ArrayList<ClientCall<RangeRequest, RangeResponse>>();
        var request =
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("large/"))
                        .setRangeEnd(ByteString.copyFromUtf8("large0"))
                        .build();
        for (var i = 0; i < 40; i++) {
            ClientCall<RangeRequest, RangeResponse> call =
                    channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            call.sendMessage(request);
            call.halfClose();
            calls.add(call);
        }

        assertServes();
        calls.forEach(call -> call.cancel("enough", null));
    }

    @Test
    void garbageOnEveryPort_isAnsweredWithAnErrorOrTheEnd() throws IOException {
        for (var port : ports()) {
            for (var seed = 0; seed < 20; seed++) {
                sendGarbage(port, seed);
            }
            for (var text :
                    List.of(
                            "GET / HTTP/1.1\r\n\r\n",
                            "\r\n\r\n",
                            "GET /\0",
                            "\u0000\u0000\u0000\u0008")) {
                send(port, text.getBytes(StandardCharsets.ISO_8859_1));
            }
        }
    }

    // -- what the tests share

    private static void assertServes() {
        assertThat(processes).allMatch(NodeProcess::isAlive);
        for (var endpoint : cluster.endpoints()) {
            try (var node = new KeyValues(endpoint)) {
                Await.until("an answer from " + endpoint, PATIENCE, () -> answers(node));
            }
        }
    }

    private static boolean answers(KeyValues node) {
        node.put("polite", "here");
        return node.get("polite").getFirst().getValue().toStringUtf8().equals("here");
    }

    private static final class Answers implements StreamObserver<PutResponse> {
        private final CountDownLatch outstanding;
        private final Queue<String> errors = new ConcurrentLinkedQueue<>();

        Answers(int expected) {
            outstanding = new CountDownLatch(expected);
        }

        @Override
        public void onNext(PutResponse answer) {}

        @Override
        public void onError(Throwable error) {
            errors.add(String.valueOf(error.getMessage()));
            outstanding.countDown();
        }

        @Override
        public void onCompleted() {
            outstanding.countDown();
        }
    }

    /// A stream whose client has nothing to say yet.
    private static final class Silent extends ClientCall.Listener<LeaseKeepAliveResponse> {
        private volatile @Nullable Status end;

        @Override
        public void onClose(Status status, Metadata trailers) {
            end = status;
        }
    }

    /// Reads all that a watch is sent.
    private static final class Reader extends ClientCall.Listener<WatchResponse> {
        private final AtomicInteger events = new AtomicInteger();

        void read(ClientCall<WatchRequest, WatchResponse> call) {
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(WatchResponse response) {
            events.addAndGet(response.getEventsCount());
        }
    }

    /// @param directory ends with a slash
    /// @param from the first revision, or 0 for the next
    private static ClientCall<WatchRequest, WatchResponse> watch(
            ManagedChannel channel,
            String directory,
            long from,
            ClientCall.Listener<WatchResponse> listener) {
        var call = channel.newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
        call.start(listener, new Metadata());
        var range =
                WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(directory))
                        .setRangeEnd(ByteString.copyFromUtf8(directory.replace('/', '0')))
                        .setStartRevision(from);
        call.sendMessage(WatchRequest.newBuilder().setCreateRequest(range).build());
        return call;
    }

    /// Values of 100 kB under one revision, which it returns.
    private long putTogether(String directory, int count) {
        var txn = TxnRequest.newBuilder();
        for (var i = 0; i < count; i++) {
            var put =
                    PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(directory + i))
                            .setValue(ByteString.copyFrom(new byte[100_000]));
            txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
        }
        var answer =
                KVGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(10, TimeUnit.SECONDS)
                        .txn(txn.build());
        return answer.getHeader().getRevision();
    }

    /// So many in all.
    private static PutRequest putOf(int bytes) {
        var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("half"));
        var empty = put.setValue(ByteString.copyFrom(new byte[bytes])).build().getSerializedSize();
        return put.setValue(ByteString.copyFrom(new byte[2 * bytes - empty])).build();
    }

    private void put(String key, int bytes) {
        KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(10, TimeUnit.SECONDS)
                .put(
                        PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(new byte[bytes]))
                                .build());
    }

    private Runnable call(String method, byte[] request) {
        var descriptor =
                MethodDescriptor.newBuilder(new RawBytes(), new RawBytes())
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(method)
                        .build();
        var options = CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS);
        return () -> {
            var answer = ClientCalls.blockingUnaryCall(channel, descriptor, options, request);
            assertThat(answer).isNotNull();
        };
    }

    private static Status statusOf(Runnable call) {
        try {
            call.run();
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private static List<Integer> ports() {
        var ports = new ArrayList<Integer>();
        ports.add(grpcPort());
        if (cluster instanceof MainstayCluster mainstay) {
            ports.add(mainstay.raftPort(RUDE_NODE));
            ports.add(mainstay.httpPort(RUDE_NODE));
            ports.add(mainstay.sqlPort(RUDE_NODE));
        }
        return ports.stream().filter(port -> NodeProcess.listeningOn(port).isPresent()).toList();
    }

    private static int grpcPort() {
        var endpoint = cluster.endpoint(RUDE_NODE);
        return Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1));
    }

    private static void sendGarbage(int port, int seed) throws IOException {
        var random = new Random(seed);
        var garbage = new byte[1 + random.nextInt(20_000)];
        random.nextBytes(garbage);
        send(port, garbage);
    }

    private static void send(int port, byte[] bytes) throws IOException {
        try (var socket = socket(port)) {
            write(socket.getOutputStream(), bytes);
        }
    }

    // The other side may close as soon as it has seen enough.
    private static void write(OutputStream out, byte[] bytes) {
        try {
            out.write(bytes);
            out.flush();
        } catch (IOException e) {
            assertThat(e).hasMessageMatching("(?i).*(reset|broken pipe|closed).*");
        }
    }

    private static Socket socket(int port) throws IOException {
        var socket = new Socket();
        socket.connect(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                (int) PATIENCE.toMillis());
        return socket;
    }

    private static void close(List<Socket> sockets) throws IOException {
        for (var socket : sockets) {
            socket.close();
        }
    }
}
