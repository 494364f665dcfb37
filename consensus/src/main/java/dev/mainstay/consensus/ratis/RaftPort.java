package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.ThrottledWarnings;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import jdk.net.ExtendedSocketOptions;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft port: serves the requests of other members, and sends vote and election requests.
/// [WireFormat] describes the protocol. Each incoming connection has a thread that reads a request,
/// passes it to Ratis, and writes the response.
///
/// Each vote or election request opens a new connection, because a connection that died unnoticed
/// in an outage would cost an election.
final class RaftPort implements RaftServerRpc {

    private static final Logger LOG = LoggerFactory.getLogger(RaftPort.class);

    /// The most connections that have not yet sent a valid greeting. Anybody can reach this port.
    static final int UNIDENTIFIED_MAX = 64;

    /// The most connections that are idle or are not reading their response. A leader has four to
    /// each member.
    static final int SILENT_MAX = 64;

    /// The most partly received requests. A member needs milliseconds for one, but each may take up
    /// to twice 13 MB of memory.
    static final int SENDING_MAX = 8;

    private static final int SILENT_SECONDS_MAX = 20;

    private static final int GREETING_MILLIS_MAX = 3_000;

    /// The interval of "still working" keepalives.
    private static final Duration WORKING_INTERVAL = Duration.ofSeconds(1);

    /// After a request that took this long, the next ones are read together; see [QueuedAppends].
    private static final Duration SLOW_APPEND = Duration.ofMillis(10);

    private static final Duration VOTE_TIMEOUT = Duration.ofMillis(500);
    private static final long RETRY_NANOS = 100_000_000;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int SMALL_BYTES = 1 << 16;

    /// Lets tests inject network faults. The methods may block, or close the connection by
    /// throwing.
    interface NetworkFaults {

        NetworkFaults WHOLE = new NetworkFaults() {};

        /// Is called when the port is bound and the group runs.
        default void opening() {}

        default void asked(Socket over, MemberId by, WireFormat.Kind kind)
                throws IOException, InterruptedException {}

        default void answering(Socket over, MemberId to) throws IOException, InterruptedException {}
    }

    private final RaftServer server;
    private final PeerRequests requests;
    private final RpcType type;
    private final NetworkFaults wires;
    private final PeerEncryption encryption;
    private final ServerSocket port = new ServerSocket();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

    /// The member behind each connection that has sent a request.
    private final Map<Socket, MemberId> callers = new ConcurrentHashMap<>();

    private final ConnectionLimit unidentified = new ConnectionLimit(UNIDENTIFIED_MAX, this::end);
    private final ConnectionLimit silent = new ConnectionLimit(SILENT_MAX, this::end);
    private final ConnectionLimit sending = new ConnectionLimit(SENDING_MAX, this::end);

    /// Serializes the parsing of large requests, since one with many small entries grows thirtyfold
    /// in memory.
    private final ReentrantLock parsing = new ReentrantLock();

    private final ThrottledWarnings complaints = new ThrottledWarnings();

    /// The unanswered requests, each as its kind and its sender.
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();

    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();

    /// Binds the port.
    ///
    /// @param requests handles the incoming requests
    RaftPort(RaftServer server, PeerRequests requests, RpcType type, MainstayRpc.Port at)
            throws IOException {
        this.server = server;
        this.requests = requests;
        this.type = type;
        this.wires = at.wires();
        this.encryption = at.encryption();
        port.setReuseAddress(true);
        port.bind(at.address());
    }

    @Override
    public void start() {
        wires.opening();
        Threads.platform("raft-port").start(this::accept);
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                take(port.accept());
            } catch (IOException | RuntimeException | Error e) {
                if (!port.isClosed()) {
                    // The cause, such as too many open files or threads, may persist, so pause.
                    LOG.warn("a connection could not be accepted: {}", e.toString());
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        }
    }

    private void take(Socket connection) throws IOException {
        connections.add(connection);
        unidentified.enter(connection);
        boolean isServed = false;
        try {
            if (!port.isClosed()) {
                Threads.platform("raft-in").start(() -> serve(connection));
                isServed = true;
            }
        } finally {
            if (!isServed) {
                end(connection);
            }
        }
    }

    private void serve(Socket connection) throws InterruptedException {
        try {
            converse(connection);
        } catch (EOFException | SocketException e) {
            LOG.debug("{} has ended", connection, e);
        } catch (IOException | RuntimeException e) {
            complain(connection, e);
        } finally {
            end(connection);
        }
    }

    private void end(Socket connection) {
        unidentified.leave(connection);
        silent.leave(connection);
        sending.leave(connection);
        connections.remove(connection);
        var caller = callers.remove(connection);
        if (caller != null && !callers.containsValue(caller) && !port.isClosed()) {
            requests.disconnected(caller);
        }
        try {
            connection.close();
        } catch (IOException e) {
            LOG.debug("{} cannot be closed", connection, e);
        }
    }

    private void complain(Socket connection, Exception e) {
        if (complaints.isDue()) {
            var by = connection.getRemoteSocketAddress();
            LOG.warn("hangs up on {}: {}. Of others it tells once a minute", by, e.toString());
        } else {
            LOG.debug("hangs up on {}", connection, e);
        }
    }

    private void converse(Socket connection) throws IOException, InterruptedException {
        connection.setTcpNoDelay(true);
        // A peer that reconnects may have abandoned this connection without closing it.
        connection.setKeepAlive(true);
        connection.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, SILENT_SECONDS_MAX);
        connection.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, SILENT_SECONDS_MAX);
        connection.setSoTimeout(GREETING_MILLIS_MAX);
        var line = encryption.secureIncoming(connection);
        var in = new DataInputStream(new BufferedInputStream(line.in(), BUFFER_BYTES));
        var caller = new Caller(connection, line.out(), new ArrayDeque<>());
        var kind = WireFormat.readGreeting(in, server.getId());
        unidentified.leave(connection);
        connection.setSoTimeout(0);
        silent.enter(connection);
        if (kind == WireFormat.Kind.TERM) {
            reportTerms(in, caller);
            return;
        }
        if (kind == WireFormat.Kind.REPORT) {
            caller.out.write(
                    WireFormat.answer(BytesValue.of(ByteString.copyFrom(requests.report()))));
            return;
        }
        for (boolean wasSlow = false; ; ) {
            if (caller.queued.isEmpty()) {
                while (receive(kind, in, caller) <= SMALL_BYTES
                        && wasSlow
                        && hasMore(in, caller)) {}
            }
            var slow = Deadline.in(SLOW_APPEND);
            answer(kind, caller.queued.remove(), caller);
            wasSlow = kind == WireFormat.Kind.ENTRIES && slow.hasPassed();
        }
    }

    /// Adds the next request to the caller's queue, and returns its length.
    private int receive(WireFormat.Kind kind, DataInputStream in, Caller from)
            throws IOException, InterruptedException {
        int length = WireFormat.length(in);
        silent.leave(from.socket);
        sending.enter(from.socket);
        from.queued.add(parse(kind, readRequest(in, length, from.out), from.socket));
        sending.leave(from.socket);
        return length;
    }

    /// Asks the socket too, because TLS counts only the bytes that it has decrypted.
    private static boolean hasMore(DataInputStream in, Caller from) throws IOException {
        return from.queued.size() < Pipeline.REQUESTS_MAX
                && (in.available() > 0 || from.socket.getInputStream().available() > 0);
    }

    /// Serves a [TermConnection]. Each term is read after its request has arrived.
    private void reportTerms(DataInputStream in, Caller to)
            throws IOException, InterruptedException {
        var from = MemberId.parse(in.readUTF());
        var response = ByteBuffer.allocate(Long.BYTES);
        while (in.read() >= 0) {
            wires.asked(to.socket, from, WireFormat.Kind.TERM);
            response.putLong(0, requests.term());
            wires.answering(to.socket, from);
            to.out.write(response.array());
        }
    }

    /// Reads a request, sending keepalives meanwhile. On a slow network the sender finishes its
    /// write long before the last byte arrives, and must not take the silence for a dead
    /// connection.
    private static byte[] readRequest(DataInputStream in, int length, OutputStream to)
            throws IOException {
        // Grow the buffer only as data arrives, since anybody can claim a large length.
        var request = new byte[Math.min(length, BUFFER_BYTES)];
        var nextNotice = Deadline.in(WORKING_INTERVAL);
        int size = 0;
        while (size < length) {
            if (size == request.length) {
                request = Arrays.copyOf(request, Math.min(length, 2 * size));
            }
            int piece = Math.min(request.length - size, BUFFER_BYTES);
            in.readFully(request, size, piece);
            size += piece;
            if (nextNotice.hasPassed()) {
                to.write(WireFormat.working());
                nextNotice = Deadline.in(WORKING_INTERVAL);
            }
        }
        return request;
    }

    /// @param out the output stream of `socket`
    /// @param queued the requests that have been read, and wait for their turn
    private record Caller(Socket socket, OutputStream out, Queue<MessageLite> queued) {}

    private MessageLite parse(WireFormat.Kind kind, byte[] request, Socket from)
            throws IOException, InterruptedException {
        if (request.length <= SMALL_BYTES) {
            return kind.request(request);
        }
        while (!parsing.tryLock(10, TimeUnit.MILLISECONDS)) {
            if (from.isClosed()) {
                throw new SocketException("others came meanwhile");
            }
        }
        try {
            return kind.request(request);
        } finally {
            parsing.unlock();
        }
    }

    private void answer(WireFormat.Kind kind, MessageLite request, Caller to)
            throws IOException, InterruptedException {
        var from = MemberId.parse(header(request).getRequestorId().toStringUtf8());
        callers.put(to.socket, from);
        requests.connected(from);
        wires.asked(to.socket, from, kind);
        var answer = answer(kind + " " + from, request, to);
        wires.answering(to.socket, from);
        silent.enter(to.socket);
        to.out.write(answer);
    }

    private byte[] answer(String asked, MessageLite request, Caller to)
            throws IOException, InterruptedException {
        // Votes wait for the disk. A candidate that timed out sends its next request at once, and a
        // refusal would cost it a whole election.
        if (request instanceof RequestVoteRequestProto) {
            ApplyLag.await(() -> !underWay.contains(asked), VOTE_TIMEOUT);
        }
        if (!underWay.add(asked)) {
            // Otherwise a peer that times out and retries could fill this member's memory.
            return WireFormat.refusal("the last request of that kind is not answered yet");
        }
        var given = dispatch(request, to).whenComplete((_, _) -> underWay.remove(asked));
        try {
            return WireFormat.answer(await(given, to.out));
        } catch (ExecutionException e) {
            return WireFormat.refusal(String.valueOf(e.getCause()));
        }
    }

    /// Waits for a response, sending keepalives so that the peer does not take a slow disk for a
    /// dead connection.
    private static MessageLite await(
            CompletableFuture<? extends MessageLite> answer, OutputStream to)
            throws IOException, InterruptedException, ExecutionException {
        while (true) {
            try {
                return answer.get(WORKING_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                to.write(WireFormat.working());
            }
        }
    }

    private static RaftRpcRequestProto header(MessageLite request) {
        return switch (request) {
            case AppendEntriesRequestProto entries -> entries.getServerRequest();
            case RequestVoteRequestProto vote -> vote.getServerRequest();
            case InstallSnapshotRequestProto install -> install.getServerRequest();
            case StartLeaderElectionRequestProto election -> election.getServerRequest();
            default -> throw new IllegalArgumentException("nobody asks " + request);
        };
    }

    private CompletableFuture<? extends MessageLite> dispatch(MessageLite request, Caller from) {
        try {
            return switch (request) {
                case AppendEntriesRequestProto entries ->
                        requests.append(QueuedAppends.extend(entries, from.queued))
                                .thenApply(reply -> QueuedAppends.limit(reply, entries));
                // The next three wait for the disk, while this thread sends keepalives.
                case RequestVoteRequestProto vote ->
                        BoundedCall.start("the disk", () -> requests.vote(vote));
                case InstallSnapshotRequestProto install ->
                        BoundedCall.start("the disk", () -> requests.install(install));
                case StartLeaderElectionRequestProto election -> {
                    requests.termMayRise();
                    requests.offered(InterimLeader.read(election));
                    yield BoundedCall.start("the disk", () -> server.startLeaderElection(election));
                }
                default -> throw new IllegalArgumentException("nobody asks " + request);
            };
        } catch (IOException | RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Returns the recipient's address from the current configuration, or its last known address if
    /// it is not in the configuration.
    private String address(RaftRpcRequestProto from) {
        var to = RaftPeerId.valueOf(from.getReplyId());
        try {
            var peer = division(from).getRaftConf().getPeer(to);
            if (peer != null) {
                return peer.getAddress();
            }
        } catch (IOException e) {
            LOG.debug("the group does not run yet", e);
        }
        return Objects.requireNonNull(addresses.get(to), () -> "no address of " + to);
    }

    private RaftServer.Division division(RaftRpcRequestProto from) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(from.getRaftGroupId()));
    }

    private <A> A askOnce(
            WireFormat.Kind kind, RaftRpcRequestProto from, MessageLite request, Parser<A> answers)
            throws IOException {
        var to = RaftPeerId.valueOf(from.getReplyId());
        try (var connection = new MemberConnection(kind, to, () -> address(from), encryption)) {
            return connection.ask(request, answers);
        }
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        var answers = RequestVoteReplyProto.parser();
        return requests.campaign(
                request,
                () -> askOnce(WireFormat.Kind.VOTE, request.getServerRequest(), request, answers));
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        var answers = StartLeaderElectionReplyProto.parser();
        return askOnce(WireFormat.Kind.ELECTION, request.getServerRequest(), request, answers);
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException("Appender has connections of its own");
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException("Appender has connections of its own");
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        peers.forEach(peer -> addresses.put(peer.getId(), peer.getAddress()));
    }

    /// Does nothing, because each connection reconnects by itself.
    @Override
    public void handleException(RaftPeerId member, Exception e, boolean reconnect) {}

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return (InetSocketAddress) port.getLocalSocketAddress();
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    void awaitWrites() {
        requests.awaitWrites();
    }

    @Override
    public void close() throws IOException {
        port.close();
        connections.forEach(this::end);
    }
}
