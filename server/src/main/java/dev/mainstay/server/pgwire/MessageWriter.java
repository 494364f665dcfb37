package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Messages on their way to the client: collected, and sent when asked or when there are many.
/// Large pieces are not copied: a message that has one is sent as soon as it is finished.
final class MessageWriter {

    private static final int INITIAL = 8 << 10;
    private static final int FULL = 64 << 10;

    /// PostgreSQL's limit.
    private static final long MESSAGE_MAX = 0x3FFF_FFFF;

    private OutputStream stream;
    private final ClientWaitTimer waiting;
    private byte[] buffer = new byte[INITIAL];
    private int end;
    private int message = -1;
    private final List<Piece> pieces = new ArrayList<>(0);
    private long pieceBytes;
    private long sent;

    /// @param at the place in the buffer where it belongs
    private record Piece(int at, byte[] bytes) {}

    MessageWriter(OutputStream stream, ClientWaitTimer waiting) {
        this.stream = stream;
        this.waiting = waiting;
    }

    /// From now on the client is written to through this.
    void continueWith(OutputStream other) {
        stream = other;
    }

    /// A message begins; [#finish] ends it.
    MessageWriter begin(char type) {
        reserve(5);
        message = end;
        buffer[end] = (byte) type;
        end += 5;
        return this;
    }

    void finish() throws IOException {
        long length = end - message - 1 + pieceBytes;
        if (length > MESSAGE_MAX) {
            throw new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, "out of memory")
                    .withDetail("A row of %d bytes is too long for a message.".formatted(length));
        }
        putInt(message + 1, (int) length);
        message = -1;
        if (end >= FULL || pieceBytes > 0) {
            flush();
        }
    }

    /// Forgets a message that was begun and cannot be ended.
    void abandon() {
        if (message >= 0) {
            end = message;
            message = -1;
            dropPieces();
        }
    }

    /// A message without a body.
    void signal(char type) throws IOException {
        begin(type).finish();
    }

    /// One byte outside of any message.
    void raw(char letter) {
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

    MessageWriter putLong(long value) {
        return putInt((int) (value >>> 32)).putInt((int) value);
    }

    MessageWriter put(byte[] bytes, int from, int length) {
        reserve(length);
        System.arraycopy(bytes, from, buffer, end, length);
        end += length;
        return this;
    }

    /// The array belongs to the message from now on.
    MessageWriter put(byte[] bytes) {
        if (bytes.length < FULL || message < 0) {
            return put(bytes, 0, bytes.length);
        }
        pieces.add(new Piece(end, bytes));
        pieceBytes += bytes.length;
        return this;
    }

    private void dropPieces() {
        pieces.clear();
        pieceBytes = 0;
    }

    /// A number's decimal digits, with their length in front as a value has it.
    MessageWriter putDigits(long value) {
        reserve(24);
        int start = end + 4;
        int at = start + 20;
        long rest = value;
        // Negative numbers reach further than positive ones.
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
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, end + bytes));
        }
    }

    /// How many bytes there were in all until now.
    long position() {
        return sent + end;
    }

    /// Takes back what came after a position, if it has not been sent.
    boolean rewind(long position) {
        if (position < sent) {
            return false;
        }
        end = (int) (position - sent);
        message = -1;
        dropPieces();
        return true;
    }

    void flush() throws IOException {
        if (end > 0) {
            waiting.begin();
            int from = 0;
            for (var piece : pieces) {
                stream.write(buffer, from, piece.at - from);
                stream.write(piece.bytes);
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
