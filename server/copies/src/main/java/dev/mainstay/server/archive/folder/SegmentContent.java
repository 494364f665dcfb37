package dev.mainstay.server.archive.folder;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.LogIndex;
import dev.mainstay.consensus.LogPosition;
import dev.mainstay.consensus.WaitingEntries;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads the entries of a [LogSegment] in order. Belongs to one thread.
///
/// The encoding is frozen: the [StateDigest] after the last entry, then for each entry its term (8
/// bytes), its length (4) and its bytes.
public final class SegmentContent implements WaitingEntries, AutoCloseable {
    private final DataInputStream in;
    private final StateDigest digest;
    private long next;

    /// The entries that [#bytesAt] has read, by index, until [#nextAfter] takes them.
    private final TreeMap<Long, CommittedEntry> ahead = new TreeMap<>();

    /// Why the entry at `next` is unreadable. A replay that stops before it must not fail.
    private @Nullable IOException failure;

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
        while (!ahead.isEmpty() || readNext()) {
            var first = ahead.pollFirstEntry();
            if (first.getKey() > after) {
                return first.getValue();
            }
        }
        if (failure != null) {
            throw failure;
        }
        return null;
    }

    @Override
    public @Nullable ByteBuffer bytesAt(long index) {
        while (next <= index) {
            if (!readNext()) {
                return null;
            }
        }
        var entry = ahead.get(index);
        return entry == null ? null : entry.bytes();
    }

    private boolean readNext() {
        if (failure != null || next > digest.position().index()) {
            return false;
        }
        try {
            var at = new LogPosition(in.readLong(), new LogIndex(next));
            var bytes = new byte[in.readInt()];
            in.readFully(bytes);
            ahead.put(next++, new CommittedEntry(at, ByteBuffer.wrap(bytes)));
            return true;
        } catch (IOException e) {
            failure = e;
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
