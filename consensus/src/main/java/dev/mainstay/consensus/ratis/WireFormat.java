package dev.mainstay.consensus.ratis;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;

/// The TCP protocol of the Raft port.
///
/// A connection begins with a greeting: `RAFT`, the version (1), the kind of all its requests, and
/// the recipient's member id, preceded by an 8-bit length. Nothing more is read from a port
/// scanner. Requests follow, and are answered one by one in their order. A request is a 32-bit
/// length and one of Ratis' messages. A response has one more byte in front: 0 for a message, 1 for
/// an error text, 2 for an empty "still working" keepalive.
///
/// A [TermConnection] has the same greeting, and requests of its own form. A connection for a
/// report has no request: one response follows the greeting.
final class WireFormat {

    /// The room for a request's fields other than its entries.
    private static final int AROUND_BYTES_MAX = 1 << 20;

    /// The largest message, which holds one entry of the largest size.
    static final int BYTES_MAX = RatisProperties.ENTRY_BYTES_MAX + AROUND_BYTES_MAX;

    /// The smallest real entry: a term, an index and its origin.
    private static final int ENTRY_BYTES_MIN = 8;

    private static final int GREETING = 0x52414654;
    private static final int VERSION = 1;
    private static final int GREETING_BYTES = 7;
    private static final int MESSAGE = 0;
    private static final int REFUSAL = 1;
    private static final int WORKING = 2;

    enum Kind {
        ENTRIES('e'),
        HEARTBEAT('h'),
        VOTE('v'),
        INSTALL('i'),
        ELECTION('l'),
        TERM('t'),
        REPORT('r');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }

        MessageLite request(byte[] bytes) throws IOException {
            return switch (this) {
                case ENTRIES, HEARTBEAT -> entries(bytes);
                case VOTE -> RequestVoteRequestProto.parseFrom(bytes);
                case INSTALL -> InstallSnapshotRequestProto.parseFrom(bytes);
                case ELECTION -> StartLeaderElectionRequestProto.parseFrom(bytes);
                case TERM, REPORT -> throw new IOException("this kind of request is no message");
            };
        }

        /// Parses an append request, and refuses implausibly many entries, since even empty ones
        /// take memory.
        private static AppendEntriesRequestProto entries(byte[] bytes) throws IOException {
            if (bytes.length > RatisProperties.APPEND_BYTES_MAX + AROUND_BYTES_MAX
                    && hasSeveralEntries(bytes)) {
                throw new IOException("no leader sends so much at once");
            }
            var request = AppendEntriesRequestProto.parseFrom(bytes);
            if (request.getEntriesCount() > bytes.length / ENTRY_BYTES_MIN) {
                throw new IOException("no log has such entries");
            }
            return request;
        }
    }

    /// Counts entries without creating objects for them.
    private static boolean hasSeveralEntries(byte[] request) throws IOException {
        var in = CodedInputStream.newInstance(request);
        int entries = 0;
        for (int tag = in.readTag(); tag != 0 && entries < 2; tag = in.readTag()) {
            entries += tag >>> 3 == AppendEntriesRequestProto.ENTRIES_FIELD_NUMBER ? 1 : 0;
            in.skipField(tag);
        }
        return entries > 1;
    }

    private WireFormat() {}

    static byte[] greeting(Kind kind, RaftPeerId to) {
        var id = to.toByteString();
        return ByteBuffer.allocate(GREETING_BYTES + id.size())
                .putInt(GREETING)
                .put((byte) VERSION)
                .put((byte) kind.letter)
                .put((byte) id.size())
                .put(id.asReadOnlyByteBuffer())
                .array();
    }

    /// Reads a greeting and checks that it is for `self`. Another member may have had this address
    /// before, and Ratis would vote and acknowledge in its name.
    static Kind readGreeting(DataInputStream in, RaftPeerId self) throws IOException {
        int word = in.readInt();
        int version = in.readUnsignedByte();
        int letter = in.readUnsignedByte();
        for (var kind : Kind.values()) {
            if (word == GREETING && version == VERSION && kind.letter == letter) {
                var id = new byte[in.readUnsignedByte()];
                in.readFully(id);
                var to = ByteString.copyFrom(id);
                if (!to.equals(self.toByteString())) {
                    throw new IOException("it calls another member: " + to.toStringUtf8());
                }
                return kind;
            }
        }
        throw new IOException(
                "no member of this version calls: %08x %d %d".formatted(word, version, letter));
    }

    static byte[] request(MessageLite message) throws IOException {
        return frame(ByteBuffer.allocate(4), message);
    }

    static byte[] answer(MessageLite message) throws IOException {
        return frame(ByteBuffer.allocate(5).put((byte) MESSAGE), message);
    }

    static byte[] refusal(String reason) {
        var text = reason.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(5 + text.length)
                .put((byte) REFUSAL)
                .putInt(text.length)
                .put(text)
                .array();
    }

    static byte[] working() {
        return ByteBuffer.allocate(5).put((byte) WORKING).array();
    }

    /// @param head the frame's header, with room for the length at its end
    private static byte[] frame(ByteBuffer head, MessageLite message) throws IOException {
        int size = message.getSerializedSize();
        int before = head.putInt(size).position();
        var frame = new byte[before + size];
        head.flip().get(frame, 0, before);
        var out = CodedOutputStream.newInstance(frame, before, size);
        message.writeTo(out);
        out.checkNoSpaceLeft();
        return frame;
    }

    /// Reads and checks the length of the next request or response.
    static int length(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > BYTES_MAX) {
            throw new IOException("a message cannot have %d bytes".formatted(length));
        }
        return length;
    }

    static byte[] message(DataInputStream in, int length) throws IOException {
        var bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new EOFException("the connection ended within a message");
        }
        return bytes;
    }

    /// Reads a response. Returns null for a "still working" keepalive.
    static byte @Nullable [] answer(DataInputStream in) throws IOException {
        int how = in.readUnsignedByte();
        var bytes = message(in, length(in));
        return switch (how) {
            case MESSAGE -> bytes;
            case REFUSAL -> throw new IOException(new String(bytes, StandardCharsets.UTF_8));
            case WORKING -> null;
            default -> throw new IOException("not an answer: " + how);
        };
    }
}
