package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.NodeHeap;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/// The client's messages: one at a time, then field by field. What a message lacks or has too much
/// is 08P01.
final class MessageReader {

    private static final int INITIAL = 8 << 10;
    private static final int KEPT_MAX = 64 << 10;
    private static final int STRANGER_MAX = 4 << 10;

    /// A statement's bytes, its text, and a value in it.
    private static final int COPIES = 3;

    private InputStream stream;
    private final MessageBudget room;
    private final ClientWaitTimer waiting;
    private byte[] buffer = new byte[INITIAL];

    /// What has come and is not yet taken: `next` to `end`. The present message's rest: `at` to
    /// `limit`.
    private int next;

    private int end;
    private int at;
    private int limit;

    /// Of the room, for the present message. Volatile: read by whoever needs room.
    private volatile int reserved;

    private boolean isStreaming;
    private int type;

    /// A stranger may not fill the heap.
    private int messageMax = STRANGER_MAX;

    MessageReader(InputStream stream, MessageBudget room, ClientWaitTimer waiting) {
        this.stream = stream;
        this.waiting = waiting;
        this.room = room;
    }

    /// Whether the client's first byte is this one; it stays where it is.
    boolean beginsWith(int first) throws IOException {
        fill(1);
        return (buffer[next] & 0xFF) == first;
    }

    /// What has come and is not yet taken.
    byte[] takeAll() {
        var taken = Arrays.copyOfRange(buffer, next, end);
        next = end;
        return taken;
    }

    InputStream source() {
        return stream;
    }

    /// From now on the client is read through this.
    void continueWith(InputStream other) {
        stream = other;
    }

    /// The client is known: its messages may be as long as there is room.
    void trust() {
        messageMax = Integer.MAX_VALUE;
    }

    /// Whether the client has sent more than the present message.
    boolean hasMore() {
        return next < end;
    }

    /// The first packet has no type. Answers its length without the length word itself.
    int packet(int max) throws IOException {
        release();
        fill(4);
        int length = intAt(next) - 4;
        if (length < 4 || length > max) {
            throw new ProtocolViolation("invalid length of startup packet");
        }
        next += 4;
        take(length);
        return length;
    }

    /// Waits for the next message; its type, or -1 if the client has hung up.
    int message() throws IOException {
        release();
        if (isStreaming) {
            // COPY gave up in the middle of it.
            isStreaming = false;
            skip(limit - at);
        }
        if (next == end && !read()) {
            return -1;
        }
        fill(5);
        type = buffer[next] & 0xFF;
        int length = intAt(next + 1) - 4;
        next += 5;
        if (length < 0 || length > messageMax) {
            throw new ProtocolViolation("invalid message length");
        }
        if (length > KEPT_MAX) {
            if (!room.reserve(length)) {
                skip(length);
                throw new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                        .withDetail(
                                "A message of "
                                        + length
                                        + " bytes is more than there is room"
                                        + " for.");
            }
            reserved = length;
            try {
                NodeHeap.OF_PROCESS.need(length, COPIES);
            } catch (SqlException e) {
                release();
                skip(length);
                throw e;
            }
        }
        take(length);
        return type;
    }

    /// The type of the present message, also where [#message] refused it.
    int type() {
        return type;
    }

    /// Begins a message that may be longer than memory, for COPY: its type. [#read] gives it in
    /// pieces.
    int stream() throws IOException {
        release();
        fill(5);
        type = buffer[next] & 0xFF;
        at = 0;
        limit = intAt(next + 1) - 4;
        next += 5;
        isStreaming = true;
        if (limit < 0) {
            throw new ProtocolViolation("invalid message length");
        }
        return type;
    }

    /// A piece of a message that [#stream] began; 0 at its end.
    int read(byte[] into, int from, int length) throws IOException {
        int wanted = Math.min(length, limit - at);
        if (wanted == 0) {
            return 0;
        }
        if (next == end && !read()) {
            throw new EOFException();
        }
        int given = Math.min(wanted, end - next);
        System.arraycopy(buffer, next, into, from, given);
        next += given;
        at += given;
        return given;
    }

    /// Reads the rest of what [#stream] began as an ordinary message.
    void collect() throws IOException {
        isStreaming = false;
        if (limit > KEPT_MAX) {
            throw new ProtocolViolation("invalid message length");
        }
        take(limit);
    }

    private void take(int length) throws IOException {
        fill(length);
        at = next;
        limit = next + length;
        next = limit;
    }

    private void skip(int length) throws IOException {
        long left = length;
        while (left > 0) {
            if (next == end && !read()) {
                throw new EOFException();
            }
            int given = (int) Math.min(left, end - next);
            next += given;
            left -= given;
        }
        at = next;
        limit = next;
    }

    /// The present message is done with.
    private void release() {
        if (reserved > 0) {
            room.release(reserved);
            reserved = 0;
            if (buffer.length > KEPT_MAX && end - next <= INITIAL) {
                var small = new byte[INITIAL];
                System.arraycopy(buffer, next, small, 0, end - next);
                buffer = small;
                end -= next;
                next = 0;
            }
        }
    }

    boolean holdsRoom() {
        return reserved > 0;
    }

    /// Gives back what a connection that ends in the middle of a message had reserved.
    void close() {
        if (reserved > 0) {
            room.release(reserved);
            reserved = 0;
        }
    }

    private void fill(int length) throws IOException {
        if (buffer.length - next < length) {
            int kept = end - next;
            var target = buffer.length < length ? new byte[length] : buffer;
            System.arraycopy(buffer, next, target, 0, kept);
            buffer = target;
            next = 0;
            end = kept;
        }
        while (end - next < length) {
            waiting.begin();
            int count = stream.read(buffer, end, buffer.length - end);
            waiting.end();
            if (count < 0) {
                throw new EOFException();
            }
            end += count;
        }
    }

    private boolean read() throws IOException {
        next = 0;
        end = Math.max(0, stream.read(buffer, 0, buffer.length));
        return end > 0;
    }

    private int intAt(int place) {
        return (buffer[place] & 0xFF) << 24
                | (buffer[place + 1] & 0xFF) << 16
                | (buffer[place + 2] & 0xFF) << 8
                | (buffer[place + 3] & 0xFF);
    }

    private void need(int bytes) {
        if (limit - at < bytes) {
            throw violation("insufficient data left in message");
        }
    }

    static SqlException violation(String message) {
        return new SqlException(SqlState.PROTOCOL_VIOLATION, message);
    }

    int getByte() {
        need(1);
        return buffer[at++] & 0xFF;
    }

    int getShort() {
        need(2);
        at += 2;
        return (short) ((buffer[at - 2] & 0xFF) << 8 | (buffer[at - 1] & 0xFF));
    }

    int getInt() {
        need(4);
        at += 4;
        return intAt(at - 4);
    }

    byte[] getBytes(int length) {
        if (length < 0) {
            throw violation("insufficient data left in message");
        }
        need(length);
        at += length;
        return Arrays.copyOfRange(buffer, at - length, at);
    }

    byte[] rest() {
        return getBytes(limit - at);
    }

    boolean isAtEnd() {
        return at == limit;
    }

    /// A string that ends with a zero byte.
    String getText(ClientEncoding encoding) {
        int zero = at;
        while (zero < limit && buffer[zero] != 0) {
            zero++;
        }
        if (zero == limit) {
            throw violation("invalid string in message");
        }
        int from = at;
        at = zero + 1;
        return encoding.decode(buffer, from, zero - from);
    }

    /// The message must have been read to its end.
    void finish() {
        if (at != limit) {
            throw violation("invalid message format");
        }
    }
}
