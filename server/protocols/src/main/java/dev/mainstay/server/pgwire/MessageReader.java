package dev.mainstay.server.pgwire;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.Encoding;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/// Reads the client's messages one at a time, then field by field. A message that is too short or
/// too long for its fields is error 08P01.
///
/// A large Bind message is received only as its fields are read. So each parameter goes straight
/// into an array of its own, and one that is too large is refused before it takes memory.
final class MessageReader {

    private static final int INITIAL = 8 << 10;
    private static final int KEPT_MAX = 64 << 10;
    private static final int UNAUTHENTICATED_MAX = 4 << 10;

    /// A message is in memory three times: as bytes, as the statement's text, and as a value in it.
    private static final int COPIES = 3;

    private final ClientSocket stream;
    private final MessageBudget budget;
    private final ClientWaitTimer waiting;
    private byte[] buffer = new byte[INITIAL];

    /// Received bytes that are not yet consumed lie from `next` to `end`; the rest of the current
    /// message from `at` to `limit`.
    private int next;

    private int end;
    private int at;
    private int limit;

    /// The bytes reserved in the budget for the current message. Volatile: read by connections that
    /// need memory.
    private volatile long reserved;

    /// The bytes of a large Bind message that lie beyond `limit`.
    private int unread;

    private boolean isStreaming;
    private int type;

    /// Small until the client is authenticated, so that it cannot fill the heap.
    private int messageMax = UNAUTHENTICATED_MAX;

    MessageReader(ClientSocket stream, MessageBudget budget, ClientWaitTimer waiting) {
        this.stream = stream;
        this.waiting = waiting;
        this.budget = budget;
    }

    /// Returns whether the client's next byte is `first`, without consuming it.
    boolean beginsWith(int first) throws IOException {
        fill(1);
        return (buffer[next] & 0xFF) == first;
    }

    void awaitFirstByte() throws IOException {
        fill(1);
    }

    /// Consumes and returns all buffered bytes.
    byte[] takeAll() {
        var taken = Arrays.copyOfRange(buffer, next, end);
        next = end;
        return taken;
    }

    /// Lifts the size limit for unauthenticated clients.
    void allowLargeMessages() {
        messageMax = Integer.MAX_VALUE;
    }

    /// Returns whether bytes beyond the current message are buffered.
    boolean hasMore() {
        return next < end;
    }

    /// See [TcpTransport#isInputWaiting]. Any thread.
    boolean isInputWaiting() {
        return stream.isInputWaiting();
    }

    /// Returns whether [#readMessage] will find its message in the buffer.
    boolean hasWholeMessage() {
        return end - next > Integer.BYTES && intAt(next + 1) < end - next;
    }

    /// Waits until bytes are buffered or the stream has ended. Returns false if the client is
    /// silent for `millis`. The buffer must have been read to its end.
    boolean awaitInput(int millis) throws IOException {
        release();
        if (isStreaming || unread > 0) {
            // `readMessage` must first skip the rest of a message that has failed.
            return true;
        }
        if (buffer.length == 0) {
            buffer = new byte[INITIAL];
        }
        int count = stream.read(buffer, 0, buffer.length, millis);
        next = 0;
        end = Math.max(0, count);
        return count != 0;
    }

    /// Gives up the buffer after [#awaitInput] has returned false, until it is called again.
    void releaseBuffer() {
        buffer = new byte[0];
    }

    /// Returns whether a message of this type has begun to arrive behind the current one.
    boolean isFollowedBy(char type) {
        return hasMore() && buffer[next] == type;
    }

    /// Like [#isFollowedBy] for Execute, which may also come after a Describe.
    boolean isFollowedByExecute() {
        if (!isFollowedBy('D') || end - next <= Integer.BYTES) {
            return isFollowedBy('E');
        }
        int length = intAt(next + 1);
        return length > 0 && length < end - next - 1 && buffer[next + 1 + length] == 'E';
    }

    /// Reads a startup packet, which has no type byte. Returns its length without the length word.
    int readStartupPacket(int max) throws IOException {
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

    /// Waits for the next message. Returns its type, or -1 if the client has disconnected.
    int readMessage() throws IOException {
        release();
        if (isStreaming) {
            // A COPY failed in the middle of this message.
            isStreaming = false;
            skip(limit - at);
        }
        if (unread > 0) {
            skip(unread);
            unread = 0;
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
        if (length > KEPT_MAX && type == 'B') {
            take(0);
            unread = length;
            return type;
        }
        if (length > KEPT_MAX) {
            try {
                reserve(length, COPIES);
            } catch (SqlException e) {
                release();
                skip(length);
                throw e;
            }
        }
        take(length);
        return type;
    }

    /// Reserves memory for the current message, or fails with 53200.
    private void reserve(int bytes, int copies) {
        long total = reserved + bytes;
        budget.require(bytes, total);
        reserved = total;
        NodeHeap.OF_PROCESS.need(bytes, copies);
    }

    /// Returns the type of the current message, even if [#readMessage] refused it.
    int type() {
        return type;
    }

    /// Begins a COPY message, which may be larger than memory, and returns its type. [#read] then
    /// delivers the body in pieces.
    int beginStreaming() throws IOException {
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

    /// Reads a piece of the message that [#beginStreaming] began; returns 0 at its end.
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

    /// Waits during a COPY until a few bytes are buffered or the stream has ended. Returns false if
    /// the client is silent for `millis`.
    boolean awaitBuffered(int bytes, int millis) throws IOException {
        while (end - next < bytes) {
            System.arraycopy(buffer, next, buffer, 0, end - next);
            end -= next;
            next = 0;
            int count = stream.read(buffer, end, buffer.length - end, millis);
            if (count <= 0) {
                return count < 0;
            }
            end += count;
        }
        return true;
    }

    /// Reads the body of the message that [#beginStreaming] began as an ordinary message.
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

    /// Releases the memory of the current message.
    private void release() {
        if (reserved > 0) {
            budget.release(reserved);
            reserved = 0;
            shrink();
        }
    }

    /// Gives up a large buffer. The current message must not be read any further.
    private void shrink() {
        if (buffer.length > KEPT_MAX && end - next <= INITIAL) {
            var small = new byte[INITIAL];
            System.arraycopy(buffer, next, small, 0, end - next);
            buffer = small;
            end -= next;
            next = 0;
        }
    }

    boolean hasReservation() {
        return reserved > 0;
    }

    /// Releases the reservation of a connection that ends in the middle of a message.
    void close() {
        if (reserved > 0) {
            budget.release(reserved);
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
            end += await(buffer, end);
        }
    }

    /// Waits for the client's next bytes, and returns how many it has put into the array.
    private int await(byte[] into, int from) throws IOException {
        waiting.begin();
        int count = stream.read(into, from, into.length - from);
        waiting.end();
        if (count < 0) {
            throw new EOFException();
        }
        return count;
    }

    private boolean read() throws IOException {
        next = 0;
        end = Math.max(0, stream.read(buffer, 0, buffer.length));
        return end > 0;
    }

    private int intAt(int offset) {
        return (buffer[offset] & 0xFF) << 24
                | (buffer[offset + 1] & 0xFF) << 16
                | (buffer[offset + 2] & 0xFF) << 8
                | (buffer[offset + 3] & 0xFF);
    }

    private void need(int bytes) {
        if (limit - at < bytes) {
            receive(bytes - (limit - at));
        }
    }

    /// Moves `limit` over more bytes of a large Bind message.
    private void receive(int bytes) {
        if (bytes > unread) {
            throw StatementErrors.messageTooShort();
        }
        next = at;
        unread -= bytes;
        try {
            take(limit - at + bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Receives a field of a large Bind message into an array of its own.
    private byte[] receiveField(int length) {
        if (length > unread) {
            throw StatementErrors.messageTooShort();
        }
        reserve(length, 1);
        var field = new byte[length];
        int filled = Math.min(length, end - next);
        System.arraycopy(buffer, next, field, 0, filled);
        next += filled;
        at = next;
        limit = next;
        unread -= length;
        try {
            while (filled < length) {
                filled += await(field, filled);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return field;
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
            throw StatementErrors.messageTooShort();
        }
        if (unread > 0 && at == limit) {
            return receiveField(length);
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

    /// Reads a zero-terminated string.
    String getText(Encoding encoding) {
        int length = 0;
        do {
            if (at + length == limit) {
                if (unread == 0 || length == INITIAL) {
                    throw SqlErrors.protocolViolation("invalid string in message");
                }
                receive(1);
            }
        } while (buffer[at + length++] != 0);
        at += length;
        return encoding.decode(buffer, at - length, length - 1);
    }

    /// Checks that the message was read to its end, and lets its bytes be collected.
    void finish() {
        if (at != limit || unread > 0) {
            throw SqlErrors.protocolViolation("invalid message format");
        }
        shrink();
    }
}
