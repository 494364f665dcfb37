package dev.mainstay.sql.txn.lock;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Separates the databases in the one keyspace. Part of the disk format.
///
/// An oid is unique only within its database, because a copy of a template keeps the template's
/// oids. So every key that names an oid, and every lock, also names the database. The keys of
/// [#FIRST] are the exception: they have no such part. Rows need none, as no two databases share a
/// storage number.
public final class DatabaseKeys {

    /// The oid of the database that a new cluster calls `postgres`.
    public static final int FIRST = 5;

    private static final int PART_BYTES = 1 + Integer.BYTES;

    private DatabaseKeys() {}

    /// Returns the key under which a database stores one of its own catalog objects, or reserves a
    /// name. [CatalogPrefix#IN_DATABASE] and the database's oid precede the letter of the kind.
    public static Key stored(int database, Key key) {
        if (database == FIRST) {
            return key;
        }
        var bytes = key.bytes();
        int kind = bytes[1] == CatalogPrefix.NAME ? 2 : 1;
        return Key.wrap(
                ByteBuffer.allocate(bytes.length + PART_BYTES)
                        .put(bytes, 0, kind)
                        .put(CatalogPrefix.IN_DATABASE)
                        .putInt(database)
                        .put(bytes, kind, bytes.length - kind)
                        .array());
    }

    /// Returns the object key that [#stored] has turned into this key, or null if the key is not
    /// one of this database's.
    public static @Nullable Key original(int database, Key stored) {
        var bytes = stored.bytes();
        if (bytes[1] != CatalogPrefix.IN_DATABASE) {
            return database == FIRST ? stored : null;
        }
        if (ByteBuffer.wrap(bytes).getInt(2) != database) {
            return null;
        }
        var key = Arrays.copyOfRange(bytes, PART_BYTES, bytes.length);
        key[0] = Keyspace.CATALOG;
        return Key.wrap(key);
    }

    /// Returns the database in the stored key of a catalog object; [#FIRST] for a shared object.
    public static int database(Key stored) {
        var bytes = stored.bytes();
        return bytes[1] == CatalogPrefix.IN_DATABASE ? ByteBuffer.wrap(bytes).getInt(2) : FIRST;
    }

    /// Returns the letter of the kind in the stored key of a catalog object.
    public static byte kind(byte[] stored) {
        return stored[stored[1] == CatalogPrefix.IN_DATABASE ? 1 + PART_BYTES : 1];
    }

    /// Returns the stored key of a relation's descriptor.
    public static byte[] descriptor(int database, int relation) {
        var key = ByteBuffer.allocate(6).put(Keyspace.CATALOG).put(CatalogPrefix.RELATION);
        return stored(database, Key.wrap(key.putInt(relation).array())).bytes();
    }

    /// Appends the database's oid to a key of fixed length, such as that of a lock.
    public static Key suffixed(int database, byte[] key) {
        return Key.wrap(
                database == FIRST
                        ? key
                        : ByteBuffer.allocate(key.length + Integer.BYTES)
                                .put(key)
                                .putInt(database)
                                .array());
    }

    /// Returns the database of a key that [#suffixed] has made from `length` bytes.
    public static int suffix(Key key, int length) {
        return key.length() == length ? FIRST : ByteBuffer.wrap(key.bytes()).getInt(length);
    }
}
