package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.support.BoundedCall;
import dev.mainstay.support.NetworkPartition;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.BytesValue;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/// A connection to another member for one kind of request. One thread at a time may send, while
/// another receives. Any failure closes the socket, and the next connection goes to the member's
/// current address.
final class MemberConnection implements Closeable {

    private static final int CONNECT_MILLIS_MAX = 1_000;

    /// The read timeout. A peer that needs longer sends a keepalive every second.
    private static final int SILENT_MILLIS_MAX = 3_000;

    private static final int PIECE_BYTES = 1 << 16;
    private static final long NOT_WRITING = 0;

    private final WireFormat.Kind kind;
    private final RaftPeerId member;
    private final Supplier<String> address;
    private final PeerEncryption encryption;

    /// Any thread may close the socket to abort a request.
    private final AtomicReference<@Nullable Socket> socket = new AtomicReference<>();

    private record Line(DataInputStream in, OutputStream out) {}

    /// The streams of the last socket. Written by the thread that connects.
    private volatile @Nullable Line line;

    private volatile boolean isClosed;

    /// When the current write last made progress. Written by the sending thread.
    private volatile long writingSinceNanos = NOT_WRITING;

    /// @param address `host:port`, looked up for each connection
    MemberConnection(
            WireFormat.Kind kind,
            RaftPeerId member,
            Supplier<String> address,
            PeerEncryption encryption) {
        this.kind = kind;
        this.member = member;
        this.address = address;
        this.encryption = encryption;
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#askForReport].
    static byte[] askForReport(Member member, PeerEncryption encryption) throws IOException {
        var id = RatisTypes.peerId(member.id());
        try (var connection =
                new MemberConnection(WireFormat.Kind.REPORT, id, member::raftAddress, encryption)) {
            connection.connectIfNeeded();
            return connection.receive(BytesValue.parser()).getValue().toByteArray();
        }
    }

    /// Sends a request and waits for its response.
    ///
    /// @throws IOException if the peer refuses the request, or if no response arrives and the
    ///   request's effect is unknown
    <A> A ask(MessageLite request, Parser<A> answers) throws IOException {
        connectIfNeeded();
        send(request);
        return receive(answers);
    }

    void connectIfNeeded() throws IOException {
        if (line != null && socket.get() != null) {
            return;
        }
        try {
            var open = connect();
            line = new Line(new DataInputStream(new BufferedInputStream(open.in())), open.out());
        } catch (IOException | RuntimeException e) {
            disconnect();
            throw e;
        }
    }

    void send(MessageLite request) throws IOException {
        try {
            write(line().out, WireFormat.request(request));
        } catch (IOException | RuntimeException e) {
            disconnect();
            throw e;
        } finally {
            writingSinceNanos = NOT_WRITING;
        }
    }

    /// Waits for the next response.
    <A> A receive(Parser<A> answers) throws IOException {
        try {
            var in = line().in;
            var answer = WireFormat.answer(in);
            while (answer == null) {
                answer = WireFormat.answer(in);
            }
            return answers.parseFrom(answer);
        } catch (IOException e) {
            // Also close after a refusal, since another member may have taken over the address.
            disconnect();
            throw e instanceof EOFException ? new IOException("it has hung up", e) : e;
        }
    }

    private Line line() throws IOException {
        var open = line;
        if (open == null) {
            throw new IOException("not connected");
        }
        return open;
    }

    private void write(OutputStream out, byte[] frame) throws IOException {
        for (int at = 0; at < frame.length; at += PIECE_BYTES) {
            long now = System.nanoTime();
            writingSinceNanos = now == NOT_WRITING ? 1 : now;
            out.write(frame, at, Math.min(PIECE_BYTES, frame.length - at));
        }
    }

    /// Closes the socket if a write is stuck. Another thread calls this periodically, because
    /// socket writes have no timeout.
    void disconnectIfStuck() {
        long since = writingSinceNanos;
        if (since != NOT_WRITING
                && System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS_MAX)) {
            disconnect();
        }
    }

    /// Connects, and sends the greeting. Reads time out after three seconds of silence.
    PeerEncryption.Streams connect() throws IOException {
        var made = NetworkPartition.newSocket();
        socket.set(made);
        if (isClosed) {
            throw new InterruptedIOException("closed");
        }
        var at = resolve(address.get());
        made.connect(at, CONNECT_MILLIS_MAX);
        made.setTcpNoDelay(true);
        made.setSoTimeout(SILENT_MILLIS_MAX);
        var open = encryption.secureOutgoing(made, RatisTypes.memberId(member), at.getHostString());
        open.out().write(WireFormat.greeting(kind, member));
        return open;
    }

    private static InetSocketAddress resolve(String address) throws IOException {
        Callable<InetSocketAddress> lookup =
                () -> BoundedCall.mayHang(() -> Member.socketAddress(address));
        var found =
                BoundedCall.start("the name server of " + address, lookup)
                        .await(Duration.ofMillis(CONNECT_MILLIS_MAX));
        if (found.isUnresolved()) {
            throw new IOException(address + " is not found");
        }
        return found;
    }

    void disconnect() {
        var open = socket.getAndSet(null);
        if (open != null) {
            try {
                open.close();
            } catch (IOException _) {
                // The socket is discarded anyway.
            }
        }
    }

    /// Ends a request that waits, on any thread.
    @Override
    public void close() {
        isClosed = true;
        disconnect();
    }
}
