package dev.mainstay.server.pgwire;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.decode.CopyBoth;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.support.Threads;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The CopyBoth sub-protocol of a replication connection. Belongs to the connection's thread,
/// except for the methods that the timer calls.
final class ReplicationStream implements CopyBoth {

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// Larger parts of a message are sent without a copy.
    private static final int COPIED_BYTES_MAX = 64 << 10;

    private final MessageReader in;
    private final MessageWriter out;
    private final ClientSocket incoming;
    private final ClientWaitTimer waiting;
    private final Runnable disconnect;
    private boolean isDone;

    /// Volatile, like the next: written by the connection's thread, read by the timer.
    private volatile boolean isOpen;

    private volatile long timeoutNanos;

    /// Belongs to the timer.
    private long checkedNanos = System.nanoTime();

    ReplicationStream(
            MessageReader in,
            MessageWriter out,
            ClientSocket incoming,
            ClientWaitTimer waiting,
            Runnable disconnect) {
        this.in = in;
        this.out = out;
        this.incoming = incoming;
        this.waiting = waiting;
        this.disconnect = disconnect;
    }

    /// Sends CopyBothResponse.
    CopyBoth open(long timeoutMillis) {
        timeoutNanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        isDone = false;
        out.begin('W').put(0).putShort(0);
        out.finishUnchecked();
        flush();
        isOpen = true;
        return this;
    }

    boolean isOpen() {
        return isOpen;
    }

    /// Closes the connection if the sender is blocked on a client that is gone, or that has also
    /// sent nothing within the timeout. Called by the timer; never blocks.
    void checkStalled(long now) {
        if (waiting.nanos() > CHECK_NANOS && now - checkedNanos > CHECK_NANOS) {
            checkedNanos = now;
            Threads.virtual("sql-check")
                    .start(() -> {
                        if (incoming.isGone()
                                || (timeoutNanos > 0
                                        && Math.min(waiting.nanos(), incoming.silentNanos())
                                                > timeoutNanos)) {
                            disconnect.run();
                        }
                    });
        }
    }

    @Override
    public void write(byte[] header, List<ByteSlices> body) {
        out.begin('d').put(header);
        for (var part : body) {
            if (part.length() > COPIED_BYTES_MAX) {
                out.put(part);
            } else {
                part.slices().get().forEach(out::put);
            }
        }
        out.finishUnchecked();
    }

    @Override
    public void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public byte @Nullable [] poll() {
        if (isDone || (!in.hasMore() && !incoming.hasInput())) {
            return null;
        }
        try {
            int type = in.readMessage();
            if (type == 'd') {
                return in.rest();
            }
            if (type != 'c') {
                // A session that is being terminated ends with its own error.
                Interrupts.check();
                throw type == -1 || type == 'X'
                        ? new EOFException()
                        : new MessageDispatcher.UnknownMessageException(type);
            }
            isDone = true;
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public boolean isDone() {
        return isDone;
    }

    @Override
    public void close() {
        isOpen = false;
        if (isDone) {
            out.begin('c');
            out.finishUnchecked();
        }
    }
}
