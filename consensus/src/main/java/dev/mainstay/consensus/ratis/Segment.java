package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/// Parses one segment file of Ratis' log. The file has "RaftLog1", then for each entry a varint
/// length, the entry and a CRC32C over both, then zeros up to its end. Confined to one thread.
final class Segment {

    static final int HEADER_BYTES = 8;
    static final int CRC_BYTES = 4;
    static final int NOT_GOOD = -1;

    /// Tags, term, index and the length of the body.
    private static final int HEADER_OF_ENTRY_BYTES_MAX = 32;

    /// The unit that a disk writes atomically.
    static final int SECTOR = 512;

    private static final int ENTRY_BYTES_MAX = 64 << 20;
    private static final int TERM_TAG =
            tag(LogEntryProto.TERM_FIELD_NUMBER, WireFormat.WIRETYPE_VARINT);
    private static final int INDEX_TAG =
            tag(LogEntryProto.INDEX_FIELD_NUMBER, WireFormat.WIRETYPE_VARINT);
    private static final Set<Integer> BODY_TAGS =
            Set.of(
                    tag(
                            LogEntryProto.STATEMACHINELOGENTRY_FIELD_NUMBER,
                            WireFormat.WIRETYPE_LENGTH_DELIMITED),
                    tag(
                            LogEntryProto.CONFIGURATIONENTRY_FIELD_NUMBER,
                            WireFormat.WIRETYPE_LENGTH_DELIMITED),
                    tag(
                            LogEntryProto.METADATAENTRY_FIELD_NUMBER,
                            WireFormat.WIRETYPE_LENGTH_DELIMITED));

    private final ByteBuffer bytes;

    private Segment(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    private static int tag(int field, int type) {
        return field << 3 | type;
    }

    static Segment read(Path file) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.READ)) {
            var bytes = ByteBuffer.allocate(Math.toIntExact(channel.size()));
            int read = 0;
            while (bytes.hasRemaining() && read >= 0) {
                read = channel.read(bytes);
            }
            return new Segment(bytes.flip());
        }
    }

    int length() {
        return bytes.limit();
    }

    /// Writes the first `length` bytes to where they were read from.
    void writeTo(FileChannel channel, int length) throws IOException {
        var rest = bytes.slice(0, length);
        while (rest.hasRemaining()) {
            var _ = channel.write(rest, rest.position());
        }
    }

    boolean isZero(int from, int to) {
        for (int i = from; i < to; i++) {
            if (bytes.get(i) != 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns the offset after the entry at `at`, or [#NOT_GOOD]. Like Ratis, this treats an entry
    /// cut off by the end of the file as the end of the log.
    int endOfEntry(int at) {
        long length = lengthAt(at);
        if (length < 0) {
            return NOT_GOOD;
        }
        long crcAt = at + varintBytes(length) + length;
        if (crcAt + CRC_BYTES > bytes.limit()) {
            return bytes.limit();
        }
        var crc = new CRC32C();
        crc.update(bytes.slice(at, (int) (crcAt - at)));
        return (int) crc.getValue() == bytes.getInt((int) crcAt)
                ? (int) crcAt + CRC_BYTES
                : NOT_GOOD;
    }

    /// Returns whether the length at `at` contradicts the entry's own fields. That indicates
    /// corruption and not a torn write, because only fields in the same sector as the length are
    /// checked.
    boolean isLengthWrong(int at) {
        long length = lengthAt(at);
        if (length > 0 && lengthByFields(at, varintBytes(length)) == length) {
            return false;
        }
        for (int bytesOfLength = 1; bytesOfLength <= 4; bytesOfLength++) {
            long byFields = lengthByFields(at, bytesOfLength);
            if (byFields > 0 && varintBytes(byFields) == bytesOfLength) {
                return true;
            }
        }
        return false;
    }

    /// Computes an entry's length from its fields, which start `bytesOfLength` bytes after `at`:
    /// term, index, then one body field. Returns 0 if the bytes are not such fields.
    private long lengthByFields(int at, int bytesOfLength) {
        int end = Math.min(bytes.limit(), (at / SECTOR + 1) * SECTOR);
        return lengthByFields(at, bytesOfLength, end);
    }

    private long lengthByFields(int at, int bytesOfLength, int end) {
        int from = at + bytesOfLength;
        if (from + HEADER_OF_ENTRY_BYTES_MAX > end) {
            return 0;
        }
        try {
            var fields = CodedInputStream.newInstance(bytes.slice(from, end - from));
            int tag = fields.readTag();
            while (tag == TERM_TAG || tag == INDEX_TAG) {
                var _ = fields.readUInt64();
                tag = fields.readTag();
            }
            if (!BODY_TAGS.contains(tag)) {
                return 0;
            }
            long body = fields.readUInt32();
            return body < 0 ? 0 : fields.getTotalBytesRead() + body;
        } catch (IOException _) {
            return 0;
        }
    }

    /// Returns the total size of the intact entries after the bad one at `at`, not counting the
    /// first `exceptFor` of them.
    long wholeBytesAfter(int at, int exceptFor) {
        long whole = 0;
        int found = 0;
        int next = at + 1;
        while (next < bytes.limit()) {
            if (looksLikeEntry(next) && isWholeEntry(next)) {
                int end = endOfEntry(next);
                whole += found < exceptFor ? 0 : end - next;
                found++;
                next = end;
            } else {
                next++;
            }
        }
        return whole;
    }

    /// A cheap test before the checksum, since an entry may start at any byte.
    private boolean looksLikeEntry(int at) {
        long length = lengthAt(at);
        int from = at + varintBytes(length);
        return length > 0
                && from < bytes.limit()
                && bytes.get(from) == TERM_TAG
                && lengthByFields(at, from - at, bytes.limit()) == length;
    }

    /// Returns where the entry at `at` ends according to its length. If the length is unreadable,
    /// returns the end of the nonzero bytes.
    int claimedEndOfEntry(int at) {
        long length = lengthAt(at);
        if (length > 0) {
            return (int) Math.min(bytes.limit(), at + varintBytes(length) + length + CRC_BYTES);
        }
        int end = bytes.limit();
        while (end > at && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /// The entry with this index, if it is in this segment and whole.
    Optional<LogEntryProto> find(long index) throws IOException {
        int at = HEADER_BYTES;
        while (isWholeEntry(at)) {
            var entry = entry(at);
            if (entry.getIndex() == index) {
                return Optional.of(entry);
            }
            at = endOfEntry(at);
        }
        return Optional.empty();
    }

    interface Visitor {
        void visit(LogEntryProto entry) throws IOException;
    }

    /// Visits the entries up to the first damaged or incomplete one.
    void visit(Visitor visitor) throws IOException {
        int at = HEADER_BYTES;
        while (isWholeEntry(at)) {
            visitor.visit(entry(at));
            at = endOfEntry(at);
        }
    }

    /// Returns the last entry before the first damaged or incomplete one.
    Optional<LogEntryProto> last() throws IOException {
        int last = NOT_GOOD;
        int at = HEADER_BYTES;
        while (isWholeEntry(at)) {
            last = at;
            at = endOfEntry(at);
        }
        return last == NOT_GOOD ? Optional.empty() : Optional.of(entry(last));
    }

    /// Returns the offset at which the intact entries end.
    int endOfWholeEntries() {
        int at = HEADER_BYTES;
        while (isWholeEntry(at)) {
            at = endOfEntry(at);
        }
        return at;
    }

    boolean isWholeEntry(int at) {
        if (at >= bytes.limit() || endOfEntry(at) == NOT_GOOD) {
            return false;
        }
        long length = lengthAt(at);
        return at + varintBytes(length) + length + CRC_BYTES <= bytes.limit();
    }

    private LogEntryProto entry(int at) throws IOException {
        long length = lengthAt(at);
        return LogEntryProto.parseFrom(bytes.slice(at + varintBytes(length), (int) length));
    }

    /// Returns the entry length at `at`, or -1 if there is no valid one.
    private long lengthAt(int at) {
        long value = 0;
        for (int i = 0; i < 5 && at + i < bytes.limit(); i++) {
            byte b = bytes.get(at + i);
            value |= (long) (b & 0x7f) << (7 * i);
            if (b >= 0) {
                return value == 0 || value > ENTRY_BYTES_MAX ? -1 : value;
            }
        }
        return -1;
    }

    private static int varintBytes(long value) {
        int count = 1;
        for (long left = value >>> 7; left != 0; left >>>= 7) {
            count++;
        }
        return count;
    }
}
