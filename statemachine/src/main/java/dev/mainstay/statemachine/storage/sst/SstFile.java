package dev.mainstay.statemachine.storage.sst;

import dev.mainstay.statemachine.storage.sst.SstBlock.Handle;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/// An open table file, which reads, verifies and decompresses its blocks. Belongs to one thread.
///
/// The form, from RocksDB's `format.cc`: each block is followed by a byte for its compression and a
/// checksum. The last block names the index and the other blocks that hold no rows, and a footer
/// follows it. Only the format versions 6 and 7 with XXH3 and a partitioned index are read.
final class SstFile implements Closeable {
    private static final int FOOTER_BYTES = 53;
    private static final long MAGIC = 0x88E241B785F4CFF7L;
    private static final Set<Integer> VERSIONS = Set.of(6, 7);
    private static final int XXH3 = 4;
    private static final int TRAILER_BYTES = 5;
    private static final int UNCOMPRESSED = 0;
    private static final int LZ4 = 4;
    private static final int LZ4HC = 5;
    private static final int ZSTD = 7;
    private static final int PARTITIONED_INDEX = 2;
    private static final int READ_BYTES = 32 << 10;

    /// A larger block is left to RocksDB, which reads it outside the heap.
    private static final int BLOCK_BYTES_MAX = 1 << 20;

    private final RandomAccessFile file;
    private long length;

    /// The file's contribution to the checksums of its blocks.
    private int salt;

    /// The bytes of the file from `windowOffset` to `windowEnd`.
    private byte[] window = new byte[READ_BYTES];

    private long windowOffset;
    private long windowEnd;

    SstFile(Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "r");
    }

    /// Loads the top level of the index. Fails if a range tombstone touches the keys from `from` to
    /// `to`.
    void readIndex(SstBlock block, byte[] from, byte[] to) throws IOException {
        read(readFooter(), block);
        var handles = new HashMap<String, Handle>();
        while (block.next()) {
            handles.put(block.name(), block.valueAsHandle());
        }
        check(!handles.containsKey("rocksdb.compression_dict"), "has a dictionary");
        read(named(handles, "rocksdb.properties"), block);
        checkProperties(block);
        var tombstones = handles.get("rocksdb.range_del");
        if (tombstones != null) {
            read(tombstones, block);
            while (block.next()) {
                check(!isOverlapping(block, from, to), "has a range tombstone within the scan");
            }
        }
        read(named(handles, "rocksdb.index"), block);
    }

    /// Returns the handle of the last block.
    private Handle readFooter() throws IOException {
        length = file.length();
        long offset = length - FOOTER_BYTES;
        int at = load(offset, FOOTER_BYTES);
        check(
                (long) SstBlock.LONG.get(window, at + 45) == MAGIC
                        && VERSIONS.contains((int) SstBlock.INT.get(window, at + 41))
                        && window[at] == XXH3,
                "has an unknown format");
        salt = (int) SstBlock.INT.get(window, at + 9);
        int size = (int) SstBlock.INT.get(window, at + 13);
        return new Handle(offset - TRAILER_BYTES - size, size);
    }

    private static Handle named(Map<String, Handle> handles, String name) throws IOException {
        var handle = handles.get(name);
        if (handle == null) {
            throw new IOException("a table file lacks " + name);
        }
        return handle;
    }

    private static void checkProperties(SstBlock properties) throws IOException {
        boolean isPartitioned = false;
        boolean omitsLengths = false;
        while (properties.next()) {
            int value = properties.valueLength == 0 ? 0 : properties.bytes[properties.valueOffset];
            switch (properties.name()) {
                case "rocksdb.block.based.table.index.type" ->
                        isPartitioned = value == PARTITIONED_INDEX;
                case "rocksdb.index.value.is.delta.encoded" -> omitsLengths = value == 1;
                default -> {}
            }
        }
        check(isPartitioned && omitsLengths, "has another kind of index");
    }

    /// A range tombstone's key is its first key, and its value is its end.
    private static boolean isOverlapping(SstBlock tombstone, byte[] from, byte[] to) {
        int end = tombstone.valueOffset + tombstone.valueLength;
        return tombstone.compareKey(tombstone.keyLength - SstRun.TAG_BYTES, to) < 0
                && Arrays.compareUnsigned(
                                tombstone.bytes, tombstone.valueOffset, end, from, 0, from.length)
                        > 0;
    }

    void read(Handle handle, SstBlock block) throws IOException {
        check(handle.size() > 0 && handle.size() <= BLOCK_BYTES_MAX, "has a large block");
        int size = (int) handle.size();
        int at = load(handle.offset(), size + TRAILER_BYTES);
        var stored = MemorySegment.ofArray(window).asSlice(at, size);
        int compression = window[at + size] & 0xFF;
        int checksum = (int) BlockFunctions.xxh3(stored) ^ (compression * 0x6B9083D9);
        if (salt != 0) {
            checksum += salt ^ ((int) handle.offset() + (int) (handle.offset() >>> 32));
        }
        check(checksum == (int) SstBlock.INT.get(window, at + size + 1), "has a wrong checksum");
        if (compression == UNCOMPRESSED) {
            block.reserve(size).copyFrom(stored);
            block.begin(size);
        } else {
            decompress(compression, stored, at, block);
        }
    }

    /// @param at where `stored` begins in the window, with a varint for its full size
    private void decompress(int compression, MemorySegment stored, int at, SstBlock block)
            throws IOException {
        long size = 0;
        int count = 0;
        do {
            size |= (window[at + count] & 0x7FL) << (7 * count);
        } while (window[at + count++] < 0);
        check(size <= BLOCK_BYTES_MAX, "has a large block");
        var to = block.reserve((int) size);
        boolean isWhole =
                switch (compression) {
                    case LZ4, LZ4HC -> BlockFunctions.lz4(stored.asSlice(count), to);
                    case ZSTD -> BlockFunctions.zstd(stored.asSlice(count), to);
                    default -> false;
                };
        check(isWhole, "has a block that cannot be decompressed");
        block.begin((int) size);
    }

    /// Brings bytes of the file into the window, and returns where they begin there.
    private int load(long offset, int size) throws IOException {
        check(offset >= 0 && offset + size <= length, "is too short");
        if (offset < windowOffset || offset + size > windowEnd) {
            int count = (int) Math.max(size, Math.min(READ_BYTES, length - offset));
            window = window.length < count ? new byte[count] : window;
            file.seek(offset);
            file.readFully(window, 0, count);
            windowOffset = offset;
            windowEnd = offset + count;
        }
        return (int) (offset - windowOffset);
    }

    private static void check(boolean holds, String fault) throws IOException {
        if (!holds) {
            throw new IOException("a table file " + fault);
        }
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException _) {
            // Nothing was written, so nothing is lost.
        }
    }
}
