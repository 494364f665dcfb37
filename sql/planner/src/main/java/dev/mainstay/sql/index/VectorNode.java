package dev.mainstay.sql.index;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.lucene.util.StringHelper;
import org.jspecify.annotations.Nullable;

/// One vector of a [VectorGraph], with the entries of all rows that have the vector.
///
/// Searches take no lock, so whatever they read is final or volatile. The thread that adds entries
/// writes `first` and the entries. The thread that links writes the other volatile fields.
final class VectorNode {

    static final long NEVER = Long.MAX_VALUE;

    /// A row that has the node's vector, or has had it.
    static final class Entry {
        final VectorNode node;

        /// The row's key without its storage number.
        final byte[] row;

        /// The row has the vector at least from the revision `added` up to that before `deleted`.
        volatile long added;

        volatile long deleted = NEVER;
        volatile @Nullable Entry next;

        Entry(VectorNode node, byte[] row, long added) {
            this.node = node;
            this.row = row;
            this.added = added;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry entry
                    && node.equals(entry.node)
                    && Arrays.equals(row, entry.row);
        }

        @Override
        public int hashCode() {
            return StringHelper.murmurhash3_x86_32(row, 0, row.length, node.number);
        }
    }

    private static final int[][] NO_LINKS = {};

    final int number;

    /// See [VectorTokenizer#vectorId].
    final long id;

    /// An entry's key up to the end of its token. Linking may replace the token by a centred one.
    volatile byte[] key;

    /// The numbers of the neighbours on each level. The arrays are replaced, and never modified.
    volatile int[][] links = NO_LINKS;

    /// The number of the next near-duplicate, or -1. Only the first node of such a chain has links.
    volatile int nextAlike = -1;

    volatile @Nullable Entry first;
    private @Nullable Entry last;

    /// How many entries are not deleted. Only for the thread that adds entries.
    int liveEntries;

    VectorNode(int number, long id, byte[] key) {
        this.number = number;
        this.id = id;
        this.key = key;
    }

    void append(Entry entry) {
        if (last == null) {
            first = entry;
        } else {
            last.next = entry;
        }
        last = entry;
    }

    /// Returns the first entry from `from` on that was not deleted by a revision, or null.
    static @Nullable Entry live(@Nullable Entry from, long revision) {
        var entry = from;
        while (entry != null && entry.deleted <= revision) {
            entry = entry.next;
        }
        return entry;
    }

    /// Writes all but the entries.
    void write(DataOutput out) throws IOException {
        out.writeLong(id);
        out.writeInt(key.length);
        out.write(key);
        out.writeInt(nextAlike);
        out.writeInt(links.length);
        for (var level : links) {
            var bytes = ByteBuffer.allocate(level.length * Integer.BYTES);
            bytes.asIntBuffer().put(level);
            out.writeInt(bytes.capacity());
            out.write(bytes.array());
        }
    }

    static VectorNode read(int number, DataInput in) throws IOException {
        var node = new VectorNode(number, in.readLong(), readBytes(in));
        node.nextAlike = in.readInt();
        var links = new int[in.readInt()][];
        for (int level = 0; level < links.length; level++) {
            var numbers = ByteBuffer.wrap(readBytes(in)).asIntBuffer();
            links[level] = new int[numbers.remaining()];
            numbers.get(links[level]);
        }
        node.links = links;
        return node;
    }

    private static byte[] readBytes(DataInput in) throws IOException {
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }
}
