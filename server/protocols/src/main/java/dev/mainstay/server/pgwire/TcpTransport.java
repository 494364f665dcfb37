package dev.mainstay.server.pgwire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// A client's TCP socket, on which a busy session's wait for its next message is one system call.
///
/// That wait needs a timeout, or the thread could never leave an idle session. The kernel keeps the
/// timeout ([SocketDescriptor]), but only for a socket in blocking mode. The JDK needs the
/// non-blocking mode for its own timeouts and for virtual threads, and never takes it back. So this
/// class sets the mode before each kind of call. The JDK's other calls work in both modes.
final class TcpTransport implements Transport {

    /// The one timeout that costs no further system call.
    static final int LINGER_MILLIS = 100;

    /// The JDK copies through a direct buffer of the size of the call, which the thread keeps.
    private static final int CALL_BYTES_MAX = 128 << 10;

    private static final int NONE = -1;

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final @Nullable SocketDescriptor descriptor;

    /// Held while the descriptor is read. [#close] needs this lock and `this`.
    private final ReentrantLock receiving = new ReentrantLock();

    /// Volatile: written under `this`.
    private volatile boolean isBlocking = true;

    /// The running calls that need the non-blocking mode. Guarded by `this`.
    private int nonBlockingCalls;

    /// The byte that [#awaitInput] has read. Belongs to the thread that reads.
    private int peeked = NONE;

    TcpTransport(Socket socket) throws IOException {
        this.socket = socket;
        this.in = socket.getInputStream();
        this.out = socket.getOutputStream();
        this.descriptor = SocketDescriptor.of(socket, LINGER_MILLIS);
    }

    @Override
    public int read(byte[] into, int from, int length, int millis) throws IOException {
        if (peeked != NONE) {
            into[from] = (byte) peeked;
            peeked = NONE;
            return 1;
        }
        boolean isVirtual = Thread.currentThread().isVirtual();
        if (millis == LINGER_MILLIS
                && !isVirtual
                && descriptor != null
                && tryBlocking(descriptor)) {
            return receive(descriptor, into, from, length);
        }
        boolean needsNonBlocking = millis != 0 || isVirtual;
        if (needsNonBlocking) {
            beginNonBlocking();
        }
        try {
            socket.setSoTimeout(millis);
            return in.read(into, from, Math.min(length, CALL_BYTES_MAX));
        } catch (SocketTimeoutException _) {
            return 0;
        } finally {
            if (needsNonBlocking) {
                endNonBlocking();
            }
        }
    }

    private int receive(SocketDescriptor open, byte[] into, int from, int length)
            throws IOException {
        receiving.lock();
        try {
            return socket.isClosed() ? -1 : open.receive(into, from, length);
        } finally {
            receiving.unlock();
        }
    }

    /// Returns whether the kernel has bytes that nobody has read. Never blocks. Any thread.
    boolean isInputWaiting() {
        try {
            return in.available() > 0;
        } catch (IOException _) {
            return false;
        }
    }

    /// Waits without a buffer until a read would not block, or for `millis` unless that is 0.
    void awaitInput(int millis) throws IOException {
        var one = new byte[1];
        if (read(one, 0, 1, millis) > 0) {
            peeked = one[0] & 0xFF;
        }
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        boolean isVirtual = Thread.currentThread().isVirtual();
        if (isVirtual) {
            beginNonBlocking();
        }
        try {
            int sent = isVirtual ? 0 : trySend(bytes, from, length);
            for (int done = sent; done < length; done += CALL_BYTES_MAX) {
                out.write(bytes, from + done, Math.min(length - done, CALL_BYTES_MAX));
            }
        } finally {
            if (isVirtual) {
                endNonBlocking();
            }
        }
    }

    /// Returns how many bytes were sent at once. The JDK's write sends the rest, or reports the
    /// error.
    private synchronized int trySend(byte[] bytes, int from, int length) throws IOException {
        return descriptor == null || length > SocketDescriptor.BUFFER_BYTES || socket.isClosed()
                ? 0
                : descriptor.trySend(bytes, from, length);
    }

    /// Returns whether the socket is in blocking mode now.
    private boolean tryBlocking(SocketDescriptor open) throws IOException {
        if (isBlocking) {
            return true;
        }
        synchronized (this) {
            if (nonBlockingCalls == 0 && !socket.isClosed()) {
                open.setBlocking(true);
                isBlocking = true;
            }
            return isBlocking;
        }
    }

    private synchronized void beginNonBlocking() throws IOException {
        if (isBlocking && descriptor != null && !socket.isClosed()) {
            descriptor.setBlocking(false);
            isBlocking = false;
        }
        nonBlockingCalls++;
    }

    private synchronized void endNonBlocking() {
        nonBlockingCalls--;
    }

    /// Closes the socket, which ends every read and write. Any thread.
    void close() throws IOException {
        if (!receiving.tryLock()) {
            try {
                socket.shutdownInput();
            } catch (IOException _) {
                // The connection is broken, which ends the read too.
            }
            receiving.lock();
        }
        try {
            synchronized (this) {
                socket.close();
            }
        } finally {
            receiving.unlock();
        }
    }
}
