package dev.mainstay.server.pgwire;

import dev.mainstay.sql.copy.ByteSlices;
import dev.mainstay.sql.error.SqlErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Buffers messages to the client, and sends them on a flush or when the buffer is full. Large
/// values are not copied: a message that contains one is sent as soon as it is finished.
final class MessageWriter {

    private static final int INITIAL = 8 << 10;
    private static final int FULL = 64 << 10;

    /// PostgreSQL's limit.
    private static final long MESSAGE_MAX = 0x3FFF_FFFF;

    private final ClientSocket stream;
    private final ClientWaitTimer waiting;
    private byte[] buffer = new byte[INITIAL];
    private int end;
    private int message = -1;
    private final List<Piece> pieces = new ArrayList<>(0);
    private long pieceBytes;
    private long sent;

    /// The position behind the last notice.
    private long noticeEnd;

    private final DelayedFlush delayed = new DelayedFlush(this::send);

    /// A large value that is sent without copying.
    ///
    /// @param at its offset in the buffer
    private record Piece(int at, ByteSlices bytes) {}

    MessageWriter(ClientSocket stream, ClientWaitTimer waiting) {
        this.stream = stream;
        this.waiting = waiting;
    }

    /// Gives up the buffer if it is empty.
    void releaseBuffer() {
        if (end == 0) {
            buffer = new byte[0];
        }
    }

    /// Begins a message, which [#finish] ends.
    MessageWriter begin(char type) {
        delayed.cancel();
        reserve(5);
        message = end;
        buffer[end] = (byte) type;
        end += 5;
        return this;
    }

    void finish() throws IOException {
        long length = end - message - 1 + pieceBytes;
        if (length > MESSAGE_MAX) {
            throw SqlErrors.limitExceeded("out of memory")
                    .withDetail("A row of %d bytes is too long for a message.".formatted(length));
        }
        putInt(message + 1, (int) length);
        message = -1;
        if (end >= FULL || pieceBytes > 0) {
            flush();
        }
        scheduleNotices();
    }

    /// Does the same as [#finish] for a caller that cannot throw an IOException.
    void finishUnchecked() {
        try {
            finish();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Discards an unfinished message.
    void abandon() {
        delayed.cancel();
        if (message >= 0) {
            end = message;
            message = -1;
            dropPieces();
        }
    }

    /// Writes a message without a body.
    void writeEmpty(char type) throws IOException {
        begin(type).finish();
    }

    /// Writes one byte outside of any message.
    void raw(char letter) {
        delayed.cancel();
        reserve(1);
        buffer[end++] = (byte) letter;
    }

    MessageWriter put(int value) {
        reserve(1);
        buffer[end++] = (byte) value;
        return this;
    }

    MessageWriter putShort(int value) {
        reserve(2);
        buffer[end] = (byte) (value >>> 8);
        buffer[end + 1] = (byte) value;
        end += 2;
        return this;
    }

    MessageWriter putInt(int value) {
        reserve(4);
        putInt(end, value);
        end += 4;
        return this;
    }

    private void putInt(int at, int value) {
        buffer[at] = (byte) (value >>> 24);
        buffer[at + 1] = (byte) (value >>> 16);
        buffer[at + 2] = (byte) (value >>> 8);
        buffer[at + 3] = (byte) value;
    }

    MessageWriter put(byte[] bytes, int from, int length) {
        reserve(length);
        System.arraycopy(bytes, from, buffer, end, length);
        end += length;
        return this;
    }

    /// Appends bytes. The caller must not change the array afterwards.
    MessageWriter put(byte[] bytes) {
        if (bytes.length < FULL || message < 0) {
            return put(bytes, 0, bytes.length);
        }
        return put(ByteSlices.of(bytes));
    }

    /// Appends a large value to the current message.
    MessageWriter put(ByteSlices bytes) {
        pieces.add(new Piece(end, bytes));
        pieceBytes += bytes.length();
        return this;
    }

    private void dropPieces() {
        pieces.clear();
        pieceBytes = 0;
    }

    /// Appends a number as a text value: its length, then its decimal digits.
    MessageWriter putDigits(long value) {
        reserve(24);
        int start = end + 4;
        int at = start + 20;
        long rest = value;
        // Work with negative numbers, whose range is larger.
        if (rest > 0) {
            rest = -rest;
        }
        do {
            buffer[--at] = (byte) ('0' - rest % 10);
            rest /= 10;
        } while (rest != 0);
        if (value < 0) {
            buffer[--at] = '-';
        }
        int length = start + 20 - at;
        System.arraycopy(buffer, at, buffer, start, length);
        putInt(end, length);
        end = start + length;
        return this;
    }

    private void reserve(int bytes) {
        if (buffer.length - end < bytes) {
            int size = Math.max(buffer.length * 2, INITIAL);
            buffer = Arrays.copyOf(buffer, Math.max(size, end + bytes));
        }
    }

    /// Returns the number of bytes written so far, sent or not.
    long position() {
        delayed.cancel();
        long position = sent + end;
        scheduleNotices();
        return position;
    }

    /// Returns the messages before [#position] that have not been sent.
    byte[] unsent() {
        delayed.cancel();
        var bytes = Arrays.copyOf(buffer, end);
        scheduleNotices();
        return bytes;
    }

    /// Discards everything after a position; returns false if part of it was already sent.
    boolean rewind(long position) {
        delayed.cancel();
        if (position < sent) {
            scheduleNotices();
            return false;
        }
        end = (int) (position - sent);
        message = -1;
        dropPieces();
        noticeEnd = Math.min(noticeEnd, position);
        scheduleNotices();
        return true;
    }

    /// Notes that the last message is a notice. The notice is sent after a moment at the latest,
    /// whatever is written behind it.
    void markNotice() {
        delayed.cancel();
        noticeEnd = sent + end;
        scheduleNotices();
    }

    private void scheduleNotices() {
        if (sent < noticeEnd && message < 0) {
            delayed.request();
        }
    }

    /// Flushes if a notice is unsent. Must be called before a wait for the client.
    void flushNotices() throws IOException {
        delayed.cancel();
        if (sent < noticeEnd) {
            send();
        }
    }

    void flush() throws IOException {
        delayed.cancel();
        send();
    }

    private void send() throws IOException {
        if (end > 0) {
            waiting.begin();
            int from = 0;
            for (var piece : pieces) {
                stream.write(buffer, from, piece.at - from);
                for (var slices = piece.bytes.slices().get().iterator(); slices.hasNext(); ) {
                    var slice = slices.next();
                    stream.write(slice, 0, slice.length);
                }
                from = piece.at;
            }
            stream.write(buffer, from, end - from);
            waiting.end();
            sent += end + pieceBytes;
            end = 0;
            dropPieces();
            if (buffer.length > 2 * FULL) {
                buffer = new byte[INITIAL];
            }
        }
    }
}
