package dev.mainstay.server.backup;

import dev.mainstay.consensus.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Writes a bbolt database, the format of etcd's data and snapshots.
///
/// Each page is written once, so the keys of a bucket must come in ascending order. Only the first
/// key of each written page stays in memory. Not thread-safe.
final class BoltWriter implements AutoCloseable {

    private static final long FREE_LIST_PAGE = 2;
    private static final long FIRST_PAGE = 3;

    private final FileChannel file;

    /// The root page of each bucket, by name.
    private final Map<String, Long> buckets = new TreeMap<>();

    private long next = FIRST_PAGE;

    BoltWriter(Path file) throws IOException {
        this.file = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    /// One entry of a page: a leaf's value, or a branch's child.
    private record Element(int flags, byte[] key, byte[] value, long child) {

        int bytes() {
            return BoltPage.ELEMENT_BYTES + key.length + value.length;
        }
    }

    /// One level of the tree: the entries of its unwritten page, and the first keys of its written
    /// pages.
    private final class Level {

        private final int flags;
        private final List<Element> waiting = new ArrayList<>();
        private final List<Element> written = new ArrayList<>();
        private int bytes = BoltPage.HEADER_BYTES;

        Level(int flags) {
            this.flags = flags;
        }

        void add(Element element) throws IOException {
            if (!waiting.isEmpty() && bytes + element.bytes() > BoltPage.BYTES) {
                writePage();
            }
            waiting.add(element);
            bytes += element.bytes();
        }

        private void writePage() throws IOException {
            long id = write(flags, waiting, bytes);
            var first = waiting.isEmpty() ? NO_BYTES : waiting.getFirst().key;
            written.add(new Element(0, first, NO_BYTES, id));
            waiting.clear();
            bytes = BoltPage.HEADER_BYTES;
        }

        /// Writes the remaining entries and the levels above, and returns the root page.
        long root() throws IOException {
            if (!waiting.isEmpty() || written.isEmpty()) {
                writePage();
            }
            if (written.size() == 1) {
                return written.getFirst().child;
            }
            var above = new Level(BoltPage.BRANCH);
            for (var page : written) {
                above.add(page);
            }
            return above.root();
        }
    }

    private static final byte[] NO_BYTES = {};

    /// A bucket that is being written; only one at a time.
    final class Bucket {

        private final Level leaves = new Level(BoltPage.LEAF);

        void put(byte[] key, byte[] value) throws IOException {
            leaves.add(new Element(0, key, value, 0));
        }
    }

    /// Fills a bucket.
    interface Filling {
        void into(Bucket bucket) throws IOException;
    }

    void bucket(String name, Filling filling) throws IOException {
        var bucket = new Bucket();
        filling.into(bucket);
        buckets.put(name, bucket.leaves.root());
    }

    /// Writes elements as one page, with overflow pages if needed, and returns its id.
    private long write(int flags, List<Element> elements, int bytes) throws IOException {
        int pages = (bytes + BoltPage.BYTES - 1) / BoltPage.BYTES;
        var page = BoltPage.allocate(pages * BoltPage.BYTES);
        long id = next;
        next += pages;
        BoltPage.putHeader(page, id, flags, elements.size(), pages - 1);
        int data = BoltPage.HEADER_BYTES + BoltPage.ELEMENT_BYTES * elements.size();
        for (var element : elements) {
            int position = data - page.position();
            if (flags == BoltPage.BRANCH) {
                page.putInt(position).putInt(element.key.length).putLong(element.child);
            } else {
                page.putInt(element.flags).putInt(position);
                page.putInt(element.key.length).putInt(element.value.length);
            }
            page.put(data, element.key);
            page.put(data + element.key.length, element.value);
            data += element.key.length + element.value.length;
        }
        writeAt(id, page.rewind());
        return id;
    }

    private void writeAt(long id, ByteBuffer page) throws IOException {
        DurableFiles.writeSteadily(file, page, id * BoltPage.BYTES);
    }

    /// Writes the root and the meta pages. The file is not a valid database before.
    void finish() throws IOException {
        var names = new Level(BoltPage.LEAF);
        for (var bucket : buckets.entrySet()) {
            var value = new byte[BoltPage.BUCKET_BYTES];
            var _ =
                    ByteBuffer.wrap(value)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .putLong(bucket.getValue());
            var name = bucket.getKey().getBytes(StandardCharsets.UTF_8);
            names.add(new Element(BoltPage.BUCKET, name, value, 0));
        }
        long root = names.root();
        var free = BoltPage.allocate(BoltPage.BYTES);
        BoltPage.putHeader(free, FREE_LIST_PAGE, BoltPage.FREE_LIST, 0, 0);
        writeAt(FREE_LIST_PAGE, free.rewind());
        for (int id = 0; id < 2; id++) {
            var meta = new BoltPage.Meta(BoltPage.BYTES, root, FREE_LIST_PAGE, next, id);
            writeAt(id, meta.encode(id));
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
