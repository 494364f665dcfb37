package dev.mainstay.server.pgwire;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/// TLS on a client's socket. Unlike an `SSLSocket`, it can give up its buffers while the session is
/// idle.
final class TlsTransport implements Transport {

    /// Limits the handshakes that compute at once, so that a storm of logins leaves processors for
    /// Raft's threads.
    private static final Semaphore HANDSHAKES =
            new Semaphore(Runtime.getRuntime().availableProcessors(), true);

    private final SSLEngine engine;
    private final Transport socket;

    /// The unread bytes before and after decryption. They belong to the thread that reads.
    private ByteBuffer received;

    private ByteBuffer decrypted = empty();

    /// Guards `encrypted`, and keeps the records in their order.
    private final ReentrantLock sending = new ReentrantLock();

    private ByteBuffer encrypted = empty();

    /// @param consumed the bytes of the handshake that were read from the socket already
    TlsTransport(SSLEngine engine, Transport socket, byte[] consumed) {
        this.engine = engine;
        this.socket = socket;
        this.received = ByteBuffer.wrap(consumed);
    }

    private static ByteBuffer empty() {
        return ByteBuffer.allocate(0);
    }

    void handshake() throws IOException {
        engine.beginHandshake();
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            if (advance(0) < 0) {
                throw new EOFException("the client has left during the TLS handshake");
            }
        }
    }

    @Override
    public int read(byte[] into, int from, int length, int millis) throws IOException {
        while (!decrypted.hasRemaining()) {
            int progress = advance(millis);
            if (progress <= 0) {
                return progress;
            }
        }
        int count = Math.min(length, decrypted.remaining());
        decrypted.get(into, from, count);
        return count;
    }

    /// Decrypts a record, or else receives more bytes. Returns -1 at the end of the stream, 0 after
    /// the timeout, and otherwise a positive number.
    private int advance(int millis) throws IOException {
        if (engine.isInboundDone()) {
            return -1;
        }
        try {
            if (!received.hasRemaining()) {
                return receive(millis);
            }
            var result = unwrap();
            answerHandshake();
            return result.getStatus() == Status.BUFFER_UNDERFLOW ? receive(millis) : 1;
        } catch (SSLException e) {
            // The alert tells the client why.
            close();
            throw e;
        }
    }

    private SSLEngineResult unwrap() throws SSLException {
        decrypted = withRoom(decrypted, engine.getSession().getApplicationBufferSize());
        try {
            var result = engine.unwrap(received, decrypted);
            if (result.getStatus() == Status.BUFFER_OVERFLOW) {
                throw new SSLException("a TLS record is too large");
            }
            return result;
        } finally {
            decrypted.flip();
        }
    }

    private int receive(int millis) throws IOException {
        received = withRoom(received, engine.getSession().getPacketBufferSize());
        try {
            if (!received.hasRemaining()) {
                throw new SSLException("a TLS record is too large");
            }
            int count =
                    socket.read(
                            received.array(), received.position(), received.remaining(), millis);
            received.position(received.position() + Math.max(0, count));
            return count;
        } finally {
            received.flip();
        }
    }

    /// Returns a buffer of at least this capacity that has the unread bytes, and is ready for more.
    private static ByteBuffer withRoom(ByteBuffer unread, int capacity) {
        return unread.capacity() >= capacity
                ? unread.compact()
                : ByteBuffer.allocate(capacity).put(unread);
    }

    /// Computes and sends what a handshake or an update of the keys needs next.
    private void answerHandshake() throws IOException {
        while (true) {
            switch (engine.getHandshakeStatus()) {
                case NEED_TASK -> runTask();
                case NEED_WRAP -> {
                    if (!send(empty())
                            && engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
                        throw new SSLException("the TLS handshake makes no progress");
                    }
                }
                case NEED_UNWRAP, NEED_UNWRAP_AGAIN, FINISHED, NOT_HANDSHAKING -> {
                    return;
                }
            }
        }
    }

    private void runTask() {
        HANDSHAKES.acquireUninterruptibly();
        try {
            var task = engine.getDelegatedTask();
            if (task != null) {
                task.run();
            }
        } finally {
            HANDSHAKES.release();
        }
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        var plain = ByteBuffer.wrap(bytes, from, length);
        while (plain.hasRemaining()) {
            if (!send(plain)) {
                throw new SSLException("the TLS connection takes no more data");
            }
        }
    }

    /// Sends the next record, and returns false if there is none.
    private boolean send(ByteBuffer plain) throws IOException {
        sending.lock();
        try {
            encrypted = withRoom(encrypted.limit(0), engine.getSession().getPacketBufferSize());
            int count = engine.wrap(plain, encrypted).bytesProduced();
            socket.write(encrypted.array(), encrypted.arrayOffset(), count);
            return count > 0;
        } finally {
            sending.unlock();
        }
    }

    /// Sends the closing alert, so that the client sees a clean end.
    void close() throws IOException {
        engine.closeOutbound();
        boolean hasSent = true;
        while (hasSent && !engine.isOutboundDone()) {
            hasSent = send(empty());
        }
    }

    @Override
    public void releaseInput() {
        received = received.hasRemaining() ? received : empty();
        decrypted = decrypted.hasRemaining() ? decrypted : empty();
    }

    @Override
    public void releaseOutput() {
        if (sending.tryLock()) {
            try {
                encrypted = empty();
            } finally {
                sending.unlock();
            }
        }
    }
}
