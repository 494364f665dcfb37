package dev.mainstay.server.backup;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a bbolt database, the format of etcd's data and snapshots. Any damage in the file causes
/// an [IOException]. Not thread-safe.
final class BoltReader implements AutoCloseable {

    /// The page size is that of the machine that wrote the file.
    private static final int[] PAGE_SIZES = {4096, 8192, 16_384, 65_536};

    private static final int META_BYTES = 80;
    private static final int DEPTH_MAX = 64;

    private final FileChannel file;
    private final BoltPage.Meta meta;

    BoltReader(Path path) throws IOException {
        file = FileChannel.open(path);
        try {
            meta = meta();
        } catch (IOException | RuntimeException e) {
            file.close();
            throw e;
        }
    }

    /// Returns the newer of the two meta pages that is valid.
    private BoltPage.Meta meta() throws IOException {
        var newest = metaAt(0);
        for (int size : PAGE_SIZES) {
            var second = metaAt(size);
            if (second != null
                    && second.pageBytes() == size
                    && (newest == null || second.transaction() > newest.transaction())) {
                newest = second;
            }
        }
        if (newest == null) {
            throw new IOException("it is no database of etcd");
        }
        long bytes = newest.pages() * newest.pageBytes();
        if (bytes > file.size()) {
            throw new EOFException(
                    "it has %d bytes, and should have %d".formatted(file.size(), bytes));
        }
        return newest;
    }

    private BoltPage.@Nullable Meta metaAt(long at) throws IOException {
        try {
            return BoltPage.Meta.decode(read(at, META_BYTES));
        } catch (IllegalArgumentException | EOFException e) {
            return null;
        }
    }

    private ByteBuffer read(long at, int bytes) throws IOException {
        var buffer = BoltPage.allocate(bytes);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, at + buffer.position()) < 0) {
                throw new EOFException("it ends too early");
            }
        }
        return buffer.rewind();
    }

    /// Returns the size of the database, without the checksum that follows in a snapshot.
    long bytes() {
        return meta.pages() * meta.pageBytes();
    }

    List<String> bucketNames() throws IOException {
        var all = new ArrayList<String>();
        for (var names = new Cursor(page(meta.root())); names.next(); ) {
            all.add(new String(names.key, StandardCharsets.UTF_8));
        }
        return all;
    }

    /// Returns a cursor over the bucket of this name, if there is one.
    Optional<Cursor> bucket(String name) throws IOException {
        var wanted = name.getBytes(StandardCharsets.UTF_8);
        var names = new Cursor(page(meta.root()));
        while (names.next()) {
            if (names.isBucket && Arrays.equals(names.key, wanted)) {
                var bucket = BoltPage.allocate(names.value.length).put(names.value).rewind();
                if (bucket.limit() < BoltPage.BUCKET_BYTES) {
                    throw new IOException("its bucket " + name + " is damaged");
                }
                long root = bucket.getLong(0);
                // A small bucket is stored inline in its parent's page.
                return Optional.of(new Cursor(root != 0 ? page(root) : inline(bucket)));
            }
        }
        return Optional.empty();
    }

    private static ByteBuffer inline(ByteBuffer bucket) throws IOException {
        int bytes = bucket.limit() - BoltPage.BUCKET_BYTES;
        if (bytes < BoltPage.HEADER_BYTES) {
            throw new IOException("a bucket in it is damaged");
        }
        return bucket.slice(BoltPage.BUCKET_BYTES, bytes).order(bucket.order());
    }

    private ByteBuffer page(long id) throws IOException {
        if (id < 2 || id >= meta.pages()) {
            throw new IOException("its page %d does not exist".formatted(id));
        }
        long at = id * meta.pageBytes();
        var header = read(at, BoltPage.HEADER_BYTES);
        long bytes = (1L + Integer.toUnsignedLong(header.getInt(12))) * meta.pageBytes();
        if (header.getLong(0) != id || at + bytes > bytes() || bytes > Integer.MAX_VALUE) {
            throw damaged(id);
        }
        return read(at, (int) bytes);
    }

    private static IOException damaged(long page) {
        return new IOException("its page %d is damaged".formatted(page));
    }

    /// A page on the cursor's path, and how many of its elements were visited.
    private static final class Frame {
        private final ByteBuffer page;
        private final int count;
        private int taken;

        Frame(ByteBuffer page) {
            this.page = page;
            this.count = Short.toUnsignedInt(page.getShort(10));
        }
    }

    /// Iterates over a bucket in key order. Starts before the first entry.
    final class Cursor {

        private static final byte[] NONE = {};

        private final ArrayDeque<Frame> path = new ArrayDeque<>();
        private byte[] key = NONE;
        private byte[] value = NONE;
        private boolean isBucket;

        private Cursor(ByteBuffer root) {
            path.push(new Frame(root));
        }

        byte[] key() {
            return key;
        }

        byte[] value() {
            return value;
        }

        /// Steps to the next entry; false when there is none.
        boolean next() throws IOException {
            while (!path.isEmpty()) {
                var frame = path.element();
                if (frame.taken == frame.count) {
                    path.pop();
                    continue;
                }
                try {
                    if (take(frame.page, frame.taken++)) {
                        return true;
                    }
                } catch (IndexOutOfBoundsException e) {
                    throw damaged(frame.page.getLong(0));
                }
            }
            return false;
        }

        private boolean take(ByteBuffer page, int number) throws IOException {
            int at = BoltPage.HEADER_BYTES + number * BoltPage.ELEMENT_BYTES;
            int flags = page.getShort(8);
            if (flags == BoltPage.BRANCH && path.size() < DEPTH_MAX) {
                path.push(new Frame(page(page.getLong(at + 8))));
                return false;
            }
            if (flags != BoltPage.LEAF) {
                throw damaged(page.getLong(0));
            }
            int keyAt = at + page.getInt(at + 4);
            key = bytes(page, keyAt, page.getInt(at + 8));
            value = bytes(page, keyAt + key.length, page.getInt(at + 12));
            isBucket = (page.getInt(at) & BoltPage.BUCKET) != 0;
            return true;
        }

        private static byte[] bytes(ByteBuffer page, int at, int count) {
            var _ = Objects.checkFromIndexSize(at, count, page.limit());
            var bytes = new byte[count];
            page.get(at, bytes);
            return bytes;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
