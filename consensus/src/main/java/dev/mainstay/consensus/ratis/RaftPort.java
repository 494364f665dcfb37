package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.ThrottledWarnings;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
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
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How this member is reached by the others, and reaches them: see [WireFormat]. Each connection
/// that comes has a thread, which reads, has Ratis answer, and writes.
///
/// What is asked seldom, votes and the like, has a connection of its own each time: one that died
/// in an outage would cost an election.
final class RaftPort implements RaftServerRpc {

    private static final Logger LOG = LoggerFactory.getLogger(RaftPort.class);

    /// Connections that have not said yet whom they are for. Anybody can reach this port.
    static final int STRANGERS_MAX = 64;

    /// Connections that have asked nothing since the last answer, or do not take it. A leader has
    /// three to a member.
    static final int SILENT_MAX = 64;

    /// Requests of which a part has come. That takes members milliseconds, and up to twice 13 MB
    /// each.
    static final int SENDING_MAX = 8;

    private static final int SILENT_SECONDS_MAX = 20;

    private static final int GREETING_MILLIS_MAX = 3_000;

    /// How often whoever waits hears that it does not wait in vain.
    private static final long WORKING_NANOS = 1_000_000_000;

    private static final long VOTE_NANOS_MAX = 500_000_000;
    private static final long RETRY_NANOS = 100_000_000;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int SMALL_BYTES = 1 << 16;

    /// Where tests cut wires. Both may block, and end the connection by throwing.
    interface Wires {

        Wires WHOLE = new Wires() {};

        /// The port is bound, and the group runs.
        default void opening() {}

        default void asked(Socket over, MemberId by, WireFormat.Kind kind)
                throws IOException, InterruptedException {}

        default void answering(Socket over, MemberId to) throws IOException, InterruptedException {}
    }

    private final RaftServer server;
    private final PeerRequests requests;
    private final RpcType type;
    private final Wires wires;
    private final PeerEncryption encryption;
    private final ServerSocket port = new ServerSocket();
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();

    /// Who has asked something over a connection.
    private final Map<Socket, MemberId> callers = new ConcurrentHashMap<>();

    private final ConnectionLimit strangers = new ConnectionLimit(STRANGERS_MAX, this::end);
    private final ConnectionLimit silent = new ConnectionLimit(SILENT_MAX, this::end);
    private final ConnectionLimit sending = new ConnectionLimit(SENDING_MAX, this::end);

    /// Held while a large request is parsed: of many small entries it becomes thirty times as
    /// large.
    private final ReentrantLock parsing = new ReentrantLock();

    private final ThrottledWarnings complaints = new ThrottledWarnings();

    /// What is asked and not answered: the kind, and by whom.
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();

    private final Map<RaftPeerId, String> addresses = new ConcurrentHashMap<>();

    /// Takes the port.
    ///
    /// @param requests where what the others ask goes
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
        Thread.ofPlatform().name("raft-port").daemon().start(this::accept);
    }

    private void accept() {
        while (!port.isClosed()) {
            try {
                take(port.accept());
            } catch (IOException | RuntimeException | Error e) {
                if (!port.isClosed()) {
                    // Such as too many open files, or threads: that may last.
                    LOG.warn("a connection could not be accepted: {}", e.toString());
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        }
    }

    private void take(Socket connection) throws IOException {
        connections.add(connection);
        strangers.enter(connection);
        boolean isServed = false;
        try {
            if (!port.isClosed()) {
                Thread.ofPlatform().name("raft-in").daemon().start(() -> serve(connection));
                isServed = true;
            }
        } finally {
            if (!isServed) {
                end(connection);
            }
        }
    }

    private void serve(Socket connection) {
        try {
            converse(connection);
        } catch (EOFException | SocketException e) {
            LOG.debug("{} has ended", connection, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            complain(connection, e);
        } finally {
            end(connection);
        }
    }

    private void end(Socket connection) {
        strangers.leave(connection);
        silent.leave(connection);
        sending.leave(connection);
        connections.remove(connection);
        var caller = callers.remove(connection);
        if (caller != null && !callers.containsValue(caller) && !port.isClosed()) {
            requests.hungUp(caller);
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
        // Whoever calls again has left this one, maybe without a word.
        connection.setKeepAlive(true);
        connection.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, SILENT_SECONDS_MAX);
        connection.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, SILENT_SECONDS_MAX);
        connection.setSoTimeout(GREETING_MILLIS_MAX);
        var line = encryption.toCaller(connection);
        var in = new DataInputStream(new BufferedInputStream(line.in(), BUFFER_BYTES));
        var caller = new Caller(connection, line.out());
        var kind = WireFormat.greeted(in, server.getId());
        strangers.leave(connection);
        connection.setSoTimeout(0);
        silent.enter(connection);
        while (true) {
            int length = WireFormat.length(in);
            silent.leave(connection);
            sending.enter(connection);
            var request = parsed(kind, received(in, length, caller.out), connection);
            sending.leave(connection);
            answer(kind, request, caller);
        }
    }

    /// A line may be slow: whoever sends has handed all of it to its own system long before the
    /// last byte is here, and must not take the silence for a dead connection.
    private static byte[] received(DataInputStream in, int length, OutputStream to)
            throws IOException {
        // Grows with what has come: anybody can say that it will be much.
        var request = new byte[Math.min(length, BUFFER_BYTES)];
        long told = System.nanoTime();
        int size = 0;
        while (size < length) {
            if (size == request.length) {
                request = Arrays.copyOf(request, Math.min(length, 2 * size));
            }
            int piece = Math.min(request.length - size, BUFFER_BYTES);
            in.readFully(request, size, piece);
            size += piece;
            if (System.nanoTime() - told > WORKING_NANOS) {
                to.write(WireFormat.working());
                told = System.nanoTime();
            }
        }
        return request;
    }

    /// @param out takes what is to be sent over `socket`
    private record Caller(Socket socket, OutputStream out) {}

    private MessageLite parsed(WireFormat.Kind kind, byte[] request, Socket from)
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
        requests.called(from);
        wires.asked(to.socket, from, kind);
        var answer = answer(kind + " " + from, request, to.out);
        wires.answering(to.socket, from);
        silent.enter(to.socket);
        to.out.write(answer);
    }

    private byte[] answer(String asked, MessageLite request, OutputStream to)
            throws IOException, InterruptedException {
        // Votes wait for a disk. A candidate that gave one up asks for the next one at once, and
        // would lose a whole election by being refused.
        if (request instanceof RequestVoteRequestProto) {
            ApplyLag.await(() -> !underWay.contains(asked), VOTE_NANOS_MAX);
        }
        if (!underWay.add(asked)) {
            // Whoever gave up and asks again would fill this member's memory.
            return WireFormat.refusal("the last request of that kind is not answered yet");
        }
        var given = given(request).whenComplete((_, _) -> underWay.remove(asked));
        try {
            return WireFormat.answer(await(given, to));
        } catch (ExecutionException e) {
            return WireFormat.refusal(String.valueOf(e.getCause()));
        }
    }

    /// A disk may be slow, and whoever asked must not take that for a dead connection.
    private static MessageLite await(
            CompletableFuture<? extends MessageLite> answer, OutputStream to)
            throws IOException, InterruptedException, ExecutionException {
        while (true) {
            try {
                return answer.get(WORKING_NANOS, TimeUnit.NANOSECONDS);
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

    private CompletableFuture<? extends MessageLite> given(MessageLite request) {
        try {
            return switch (request) {
                case AppendEntriesRequestProto entries -> requests.append(entries);
                case RequestVoteRequestProto vote -> done(requests.vote(vote));
                // It may take long, when the state is replaced.
                case InstallSnapshotRequestProto install ->
                        UninterruptibleTask.start(() -> requests.install(install));
                case StartLeaderElectionRequestProto election -> {
                    requests.termMayRise();
                    requests.offered(InterimLeader.read(election));
                    yield done(server.startLeaderElection(election));
                }
                default -> throw new IllegalArgumentException("nobody asks " + request);
            };
        } catch (IOException | RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static <T> CompletableFuture<T> done(T answer) {
        return CompletableFuture.completedFuture(answer);
    }

    /// Where a member is now, by the configuration in force, or by what was heard of one that is
    /// not in it.
    private String address(RaftRpcRequestProto from) {
        var to = RaftPeerId.valueOf(from.getReplyId());
        try {
            var group = ProtoUtils.toRaftGroupId(from.getRaftGroupId());
            var peer = server.getDivision(group).getRaftConf().getPeer(to);
            if (peer != null) {
                return peer.getAddress();
            }
        } catch (IOException e) {
            LOG.debug("the group does not run yet", e);
        }
        return Objects.requireNonNull(addresses.get(to), () -> "no address of " + to);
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
        if (request.getPreVote()) {
            requests.standsUnasked();
            letOthersGoFirst(request.getServerRequest());
        } else {
            requests.campaigning();
        }
        var answers = RequestVoteReplyProto.parser();
        var answer = askOnce(WireFormat.Kind.VOTE, request.getServerRequest(), request, answers);
        boolean isBehind = answer.getTerm() > request.getCandidateTerm();
        if (isBehind || (request.getPreVote() && answer.getServerReply().getSuccess())) {
            requests.termMayRise();
        }
        return answer;
    }

    /// A leader serves nobody before it has applied what is committed, and a member that has just
    /// been started again works on that for seconds. So it lets the others ask for votes first, and
    /// asks no more once one of them has: Ratis does not vote before this returns.
    private void letOthersGoFirst(RaftRpcRequestProto from) throws IOException {
        var division = server.getDivision(ProtoUtils.toRaftGroupId(from.getRaftGroupId()));
        var info = division.getInfo();
        // Ratis waits for votes for its shortest timeout, or longer. It is less before the first
        // leader, but so long nothing is known to be committed.
        var patience = RaftServerConfigKeys.Rpc.timeoutMin(server.getProperties()).multiply(0.8);
        ApplyLag.await(
                () -> !info.isCandidate() || ApplyLag.isNone(division),
                patience.toLong(TimeUnit.NANOSECONDS));
        if (!info.isCandidate()) {
            throw new IOException("this member campaigns no more");
        }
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

    /// Connections are made anew by whoever uses them.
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

    @Override
    public void close() throws IOException {
        port.close();
        connections.forEach(this::end);
    }
}
