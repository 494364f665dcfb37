package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.PeerEncryption;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.jspecify.annotations.Nullable;

/// A connection to another member for one kind of request. Whoever asks sends and waits itself, on
/// one thread; after a failure the next request makes the connection anew, to the address that the
/// member has then.
final class MemberConnection implements Closeable {

    private static final int CONNECT_MILLIS_MAX = 1_000;

    /// Who works longer on an answer says so every second.
    private static final int SILENT_MILLIS_MAX = 3_000;

    private static final int PIECE_BYTES = 1 << 16;
    private static final long NOT_WRITING = 0;

    private final WireFormat.Kind kind;
    private final RaftPeerId member;
    private final Supplier<String> address;
    private final PeerEncryption encryption;

    /// Closed by whoever no longer wants to wait.
    private final AtomicReference<@Nullable Socket> socket = new AtomicReference<>();

    /// What travels over the socket. Of the thread that asks.
    private PeerEncryption.@Nullable Line line;

    private volatile boolean isClosed;

    /// Since when the other side has taken nothing of what is being written.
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

    /// @throws IOException there is no answer, and nobody knows what became of the request, or the
    ///   member says why it gives none
    <A> A ask(MessageLite request, Parser<A> answers) throws IOException {
        try {
            var open = line;
            if (open == null || socket.get() == null) {
                open = connect();
                line = open;
            }
            write(open.out(), WireFormat.request(request));
            // What comes is read whole: nothing stays in a buffer that is thrown away.
            var in = new DataInputStream(new BufferedInputStream(open.in(), 512));
            var answer = WireFormat.answer(in);
            while (answer == null) {
                answer = WireFormat.answer(in);
            }
            return answers.parseFrom(answer);
        } catch (IOException e) {
            // Also when it answers that it cannot: another one may have its address.
            hangUp();
            throw e instanceof EOFException ? new IOException("it has hung up", e) : e;
        } finally {
            writingSinceNanos = NOT_WRITING;
        }
    }

    private void write(OutputStream out, byte[] frame) throws IOException {
        for (int at = 0; at < frame.length; at += PIECE_BYTES) {
            long now = System.nanoTime();
            writingSinceNanos = now == NOT_WRITING ? 1 : now;
            out.write(frame, at, Math.min(PIECE_BYTES, frame.length - at));
        }
        writingSinceNanos = NOT_WRITING;
    }

    /// For another thread, now and then: a write into a dead connection has no time limit.
    void hangUpIfStuck() {
        long since = writingSinceNanos;
        if (since != NOT_WRITING
                && System.nanoTime() - since > TimeUnit.MILLISECONDS.toNanos(SILENT_MILLIS_MAX)) {
            hangUp();
        }
    }

    private PeerEncryption.Line connect() throws IOException {
        var made = new Socket();
        socket.set(made);
        if (isClosed) {
            throw new InterruptedIOException("closed");
        }
        var at = found(address.get());
        made.connect(at, CONNECT_MILLIS_MAX);
        made.setTcpNoDelay(true);
        made.setSoTimeout(SILENT_MILLIS_MAX);
        var open = encryption.toCalled(made, RaftNames.memberId(member), at.getHostString());
        open.out().write(WireFormat.greeting(kind, member));
        return open;
    }

    private static InetSocketAddress found(String address) throws IOException {
        var otherwise = address + " is not found";
        var found =
                UninterruptibleTask.await(
                        () -> socketAddress(address), CONNECT_MILLIS_MAX, otherwise);
        if (found.isUnresolved()) {
            throw new IOException(otherwise);
        }
        return found;
    }

    /// Of `host:port`; an IPv6 address stands in brackets.
    static InetSocketAddress socketAddress(String address) {
        int colon = address.lastIndexOf(':');
        var host = address.substring(0, colon).replace("[", "").replace("]", "");
        return new InetSocketAddress(host, Integer.parseInt(address.substring(colon + 1)));
    }

    private void hangUp() {
        var open = socket.getAndSet(null);
        if (open != null) {
            try {
                open.close();
            } catch (IOException _) {
                // It is of no use any more.
            }
        }
    }

    /// Ends a request that waits, on any thread.
    @Override
    public void close() {
        isClosed = true;
        hangUp();
    }
}
