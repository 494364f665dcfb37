package dev.mainstay.sql.spill;

import dev.mainstay.sql.memory.NodeHeap;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads one sorted run of a [KeySorter]. An entry consists of two lengths, the key and the value,
/// both in memory and in a file. Belongs to one thread.
@SuppressWarnings("ByteBufferBackingArray") // all buffers come from `allocate`
abstract sealed class KeyRun implements RunMerge.Run<KeyRun> {
    static final int HEADER = 8;

    /// The current entry begins at `at`.
    ByteBuffer entries;

    int at;

    /// How many first bytes the keys of all merged runs have in common.
    private int shared;

    private long head;

    private KeyRun(ByteBuffer entries) {
        this.entries = entries;
    }

    /// Moves to the next entry, or returns false at the end.
    abstract boolean advance();

    /// Merges runs whose keys all begin with the same `shared` bytes.
    static RunMerge<KeyRun> merge(List<KeyRun> runs, int shared) {
        runs.forEach(run -> run.shared = shared);
        return new RunMerge<>(runs, KeyRun::compare);
    }

    @Override
    public @Nullable KeyRun next() {
        if (!advance()) {
            return null;
        }
        head = head(entries, at, shared);
        return this;
    }

    private int compare(KeyRun other) {
        return head != other.head
                ? Long.compareUnsigned(head, other.head)
                : Arrays.compareUnsigned(
                        entries.array(),
                        at + HEADER,
                        keyEnd(),
                        other.entries.array(),
                        other.at + HEADER,
                        other.keyEnd());
    }

    /// Returns the eight bytes of an entry's key that follow the shared ones, padded with zeros.
    static long head(ByteBuffer entries, int at, int shared) {
        int from = at + HEADER + shared;
        int length = entries.getInt(at) - shared;
        if (length >= Long.BYTES) {
            return entries.getLong(from);
        }
        long head = 0;
        for (int i = 0; i < length; i++) {
            head |= (entries.get(from + i) & 0xFFL) << (56 - 8 * i);
        }
        return head;
    }

    static int size(ByteBuffer entries, int at) {
        return HEADER + entries.getInt(at) + entries.getInt(at + 4);
    }

    int size() {
        return size(entries, at);
    }

    private int keyEnd() {
        return at + HEADER + entries.getInt(at);
    }

    byte[] key() {
        return Arrays.copyOfRange(entries.array(), at + HEADER, keyEnd());
    }

    byte[] value() {
        return Arrays.copyOfRange(entries.array(), keyEnd(), at + size());
    }

    /// The entries of a [SortBuffer].
    static final class InMemory extends KeyRun {
        private final int[] offsets;
        private int next;

        InMemory(ByteBuffer entries, int[] offsets) {
            super(entries);
            this.offsets = offsets;
        }

        @Override
        boolean advance() {
            if (next == offsets.length) {
                return false;
            }
            at = offsets[next++];
            return true;
        }
    }

    /// The entries between two offsets of a file.
    static final class InFile extends KeyRun {
        private final TempFile file;
        private final long end;
        private final int blockBytes;

        /// The offset of the next entry in the file, and in `entries`.
        private long offset;

        private int next;

        InFile(TempFile file, long offset, long end, int blockBytes) {
            super(ByteBuffer.allocate(0));
            this.file = file;
            this.offset = offset;
            this.end = end;
            this.blockBytes = blockBytes;
        }

        @Override
        boolean advance() {
            if (offset == end) {
                return false;
            }
            load(HEADER);
            int size = size(entries, next);
            load(size);
            at = next;
            next += size;
            offset += size;
            return true;
        }

        private void load(int size) {
            if (entries.capacity() - next < size) {
                int length = (int) Math.min(end - offset, Math.max(size, blockBytes));
                if (entries.capacity() != length) {
                    NodeHeap.OF_PROCESS.need(length);
                    entries = ByteBuffer.allocate(length);
                }
                file.read(offset, entries.array(), length);
                next = 0;
            }
        }
    }
}
