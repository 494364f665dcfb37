package dev.mainstay.server.kv.json;

import com.google.protobuf.Message;
import dev.mainstay.support.Threads;
import io.netty.buffer.Unpooled;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Prints a large message to an HTTP client on a virtual thread, to keep the event loop free. It
/// prints in pieces, as fast as the client reads, so the whole text, a third longer than the
/// message, is never in memory.
///
/// @param patience how long to wait for the client to read a piece
record LargeResponsePrinter(
        HttpReply reply, String before, Message message, String after, Duration patience) {

    private static final int PIECE_BYTES = 64 << 10;

    /// Returns whether the message is large. Smaller ones print faster than a hand-off to another
    /// thread.
    static boolean isFor(Message message) {
        return message.getSerializedSize() >= PIECE_BYTES;
    }

    /// Starts printing. `over` is called on the event loop, with true if the whole message was
    /// written.
    void start(Consumer<Boolean> over) {
        Threads.virtual("json")
                .start(() -> {
                    boolean isWhole = false;
                    try {
                        isWhole = print();
                    } finally {
                        boolean wasWhole = isWhole;
                        reply.loop().execute(() -> over.accept(wasWhole));
                    }
                });
    }

    private boolean print() {
        try {
            var pieces = new BufferedOutputStream(new Pieces(), PIECE_BYTES);
            var text = new OutputStreamWriter(pieces, StandardCharsets.UTF_8);
            text.write(before);
            JsonText.print(message, text);
            text.write(after);
            text.flush();
            return true;
        } catch (IOException _) {
            // The client has gone, or does not read.
            return false;
        }
    }

    private final class Pieces extends OutputStream {

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        /// Blocks until the connection has taken the bytes, so that the caller can reuse the array.
        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            var piece = Unpooled.wrappedBuffer(bytes, from, count);
            var written = new ArrayBlockingQueue<Boolean>(1);
            reply.loop().execute(() -> reply.part(piece, written::add));
            try {
                var isWritten = written.poll(patience.toMillis(), TimeUnit.MILLISECONDS);
                if (isWritten == null || !isWritten) {
                    throw new IOException("the client took no more");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException();
            }
        }
    }
}
