package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the entries of a [LogSegment] in order. Belongs to one thread.
///
/// The encoding is frozen: the [StateDigest] after the last entry, then for each entry its term (8
/// bytes), its length (4) and its bytes.
public final class SegmentContent implements AutoCloseable {
    private final DataInputStream in;
    private final StateDigest digest;
    private long next;

    SegmentContent(LogSegment segment, InputStream content) throws IOException {
        in = new DataInputStream(content);
        next = segment.first();
        try {
            digest = StateDigest.read(in);
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    static void write(CommittedEntry entry, DataOutputStream out) throws IOException {
        var bytes = new byte[entry.bytes().remaining()];
        entry.bytes().get(bytes);
        out.writeLong(entry.at().term());
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /// Returns the digest that the cluster had after the segment's last entry.
    public StateDigest digest() {
        return digest;
    }

    /// Returns the next entry whose index is above `after`, or null at the end of the segment.
    public @Nullable CommittedEntry nextAfter(long after) throws IOException {
        while (next <= digest.position().index()) {
            var at = new LogPosition(in.readLong(), new LogIndex(next++));
            var bytes = new byte[in.readInt()];
            in.readFully(bytes);
            if (at.index().value() > after) {
                return new CommittedEntry(at, ByteBuffer.wrap(bytes));
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
