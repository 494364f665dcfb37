package dev.mainstay.sql.largeobject;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;

/// The keys of one database's large objects. Part of the disk format.
///
/// A key is `t`, the storage number 3, the database's oid, a [Kind], and the object's oid. The key
/// of a page continues with the page's number.
record LargeObjectKeys(int database) {
    /// The size of a page, as PostgreSQL's `LOBLKSIZE`. A page that is missing or shorter reads as
    /// zeros, up to the end of the last page.
    static final int PAGE_BYTES = 2048;

    /// No relation has this storage number.
    private static final int STORAGE = 3;

    private static final int PREFIX_BYTES = 9;

    enum Kind {
        METADATA('m'),
        COMMENT('d'),
        PAGE('p');

        private final char letter;

        Kind(char letter) {
            this.letter = letter;
        }
    }

    /// Returns the key of the counter from which the objects of all databases get their oids.
    static byte[] counter() {
        return ByteBuffer.allocate(6)
                .put(Keyspace.CATALOG)
                .put(CatalogPrefix.ROW_NUMBER_COUNTER)
                .putInt(STORAGE)
                .array();
    }

    private ByteBuffer begin(int moreBytes) {
        return ByteBuffer.allocate(PREFIX_BYTES + moreBytes)
                .put(Keyspace.TABLE)
                .putInt(STORAGE)
                .putInt(database);
    }

    byte[] start() {
        return begin(0).array();
    }

    byte[] end() {
        return begin(1).put((byte) 0xFF).array();
    }

    byte[] start(Kind kind) {
        return begin(1).put((byte) kind.letter).array();
    }

    byte[] end(Kind kind) {
        return begin(1).put((byte) (kind.letter + 1)).array();
    }

    /// Returns the key of an object's metadata or comment, or the start of its pages.
    byte[] of(Kind kind, int oid) {
        return begin(5).put((byte) kind.letter).putInt(oid).array();
    }

    /// Returns the exclusive end of an object's keys of one kind. No page has the number -1.
    byte[] end(Kind kind, int oid) {
        return begin(9).put((byte) kind.letter).putInt(oid).putInt(-1).array();
    }

    byte[] page(int oid, long number) {
        return begin(9).put((byte) Kind.PAGE.letter).putInt(oid).putInt((int) number).array();
    }

    static int oid(byte[] key) {
        return ByteBuffer.wrap(key).getInt(PREFIX_BYTES + 1);
    }

    static int pageNumber(byte[] key) {
        return ByteBuffer.wrap(key).getInt(PREFIX_BYTES + 5);
    }
}
