package dev.mainstay.server.backup;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The page formats of bbolt, etcd's storage engine. All numbers are little-endian.
///
/// A page has a header (id 64, flags 16, count 16, overflow 32 bits), then `count` elements, then
/// the data that they point to.
///
/// - A leaf element: flags 32, position 32, key bytes 32, value bytes 32.
/// - A branch element: position 32, key bytes 32, page 64.
/// - A meta page: magic 32, version 32, page size 32, flags 32, root 64, sequence 64, free list 64,
///   pages 64, transaction 64, checksum 64.
///
/// A position counts from the element's own first byte. A leaf's value may be a bucket: its root
/// page and a sequence. If that page is 0, the root follows inline.
final class BoltPage {

    static final int BYTES = 4096;
    static final int HEADER_BYTES = 16;
    static final int ELEMENT_BYTES = 16;
    static final int BUCKET_BYTES = 16;

    static final int BRANCH = 0x01;
    static final int LEAF = 0x02;
    static final int META = 0x04;
    static final int FREE_LIST = 0x10;

    /// Flag of a leaf's element whose value is a bucket.
    static final int BUCKET = 0x01;

    private static final int MAGIC = 0xED0CDAED;
    private static final int VERSION = 2;
    private static final int CHECKED_BYTES = 56;

    private BoltPage() {}

    static ByteBuffer allocate(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    static void putHeader(ByteBuffer page, long id, int flags, int count, int overflow) {
        page.putLong(id).putShort((short) flags).putShort((short) count).putInt(overflow);
    }

    /// Returns whether a file that begins with `start` is a bbolt database.
    static boolean isMeta(byte[] start) {
        return start.length >= HEADER_BYTES + Integer.BYTES
                && ByteBuffer.wrap(start).order(ByteOrder.LITTLE_ENDIAN).getInt(HEADER_BYTES)
                        == MAGIC;
    }

    /// The contents of a meta page.
    ///
    /// @param root the page of the bucket that holds the other buckets
    /// @param pages the number of pages, including free ones
    record Meta(int pageBytes, long root, long freeList, long pages, long transaction) {

        /// Encodes a whole page.
        ByteBuffer encode(long id) {
            var page = allocate(BYTES);
            putHeader(page, id, META, 0, 0);
            page.putInt(MAGIC).putInt(VERSION).putInt(pageBytes).putInt(0);
            page.putLong(root).putLong(0).putLong(freeList).putLong(pages).putLong(transaction);
            page.putLong(checksum(page));
            return page.rewind();
        }

        /// @throws IllegalArgumentException when `page` is no meta page
        static Meta decode(ByteBuffer page) {
            page.position(HEADER_BYTES);
            if (page.getInt() != MAGIC || page.getInt() != VERSION) {
                throw new IllegalArgumentException("no database of bbolt");
            }
            int pageBytes = page.getInt();
            page.getInt();
            long root = page.getLong();
            page.getLong();
            var meta = new Meta(pageBytes, root, page.getLong(), page.getLong(), page.getLong());
            if (page.getLong() != checksum(page)) {
                throw new IllegalArgumentException("its first page does not match its checksum");
            }
            return meta;
        }

        /// FNV-1a, 64 bits.
        private static long checksum(ByteBuffer page) {
            long hash = 0xcbf29ce484222325L;
            for (int at = HEADER_BYTES; at < HEADER_BYTES + CHECKED_BYTES; at++) {
                hash = (hash ^ (page.get(at) & 0xFF)) * 0x100000001b3L;
            }
            return hash;
        }
    }
}
