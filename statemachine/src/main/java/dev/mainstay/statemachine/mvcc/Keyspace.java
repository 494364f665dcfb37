package dev.mainstay.statemachine.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;

/// The first byte of every stored key, which names the subsystem that owns the key. Part of the
/// disk format.
public final class Keyspace {

    /// Keys of the etcd API.
    public static final byte KV = 'k';

    /// The server's own keys in the replicated state.
    public static final byte SYSTEM = 's';

    /// The SQL catalog: the descriptors of tables and of all other objects that DDL creates.
    public static final byte CATALOG = 'c';

    /// Rows and index entries of SQL tables.
    public static final byte TABLE = 't';

    /// The storage number of the pieces of long change logs, which no relation has.
    public static final int CHANGE_LOG_STORAGE = 4;

    /// Written with each change of the catalog.
    public static final Key CATALOG_EPOCH = Key.copyOf(CATALOG, CatalogPrefix.EPOCH);

    /// A commit that writes this key advances the LSN by at least the value, a number of eight
    /// bytes. So what was stored ahead of the commit counts for the lag of replication slots.
    public static final Key COMMIT_SIZE = Key.copyOf(CATALOG, CatalogPrefix.COMMIT_SIZE);

    public static final KeyRange ALL_CATALOG =
            new KeyRange(Key.copyOf(CATALOG), Key.copyOf((byte) (CATALOG + 1)));

    /// The keys of replication slots. Each value begins with eight bytes: the oldest revision that
    /// the slot needs, or 0.
    public static final KeyRange SLOTS =
            new KeyRange(
                    Key.copyOf(CATALOG, CatalogPrefix.SLOT),
                    Key.copyOf(CATALOG, (byte) (CatalogPrefix.SLOT + 1)));

    private static final Key KV_END = Key.copyOf((byte) (KV + 1));

    private static final KeyRange ALL_KV = new KeyRange(Key.copyOf(KV), KV_END);

    private Keyspace() {}

    /// The stored key of an etcd key.
    public static Key kv(byte[] etcdKey) {
        var bytes = new byte[etcdKey.length + 1];
        bytes[0] = KV;
        System.arraycopy(etcdKey, 0, bytes, 1, etcdKey.length);
        return Key.wrap(bytes);
    }

    /// The etcd key of a stored key.
    public static byte[] etcdKey(Key stored) {
        return Arrays.copyOfRange(stored.bytes(), 1, stored.length());
    }

    public static boolean isKv(Key stored) {
        return stored.length() > 0 && stored.bytes()[0] == KV;
    }

    /// Returns whether the key belongs to SQL. Its versions have only a mod revision, and none of
    /// etcd's other fields.
    public static boolean isSql(byte[] stored) {
        return stored.length > 0 && (stored[0] == TABLE || stored[0] == CATALOG);
    }

    /// Returns whether the key is a *definition*: a [#CATALOG] key that statements read and only
    /// DDL writes. Definitions are the descriptors of objects and the catalog's epoch.
    public static boolean isDefinition(byte[] stored) {
        return stored.length > 1
                && stored[0] == CATALOG
                && (stored[1] == CatalogPrefix.EPOCH
                        || (stored[1] >= CatalogPrefix.FIRST_OBJECT
                                && stored[1] <= CatalogPrefix.LAST_OBJECT));
    }

    /// Returns whether the key is a [#CATALOG] key that reserves the name of an object.
    public static boolean isName(Key stored) {
        return stored.length() > 1
                && stored.bytes()[0] == CATALOG
                && stored.bytes()[1] == CatalogPrefix.NAME;
    }

    /// Returns whether the key is that of a piece of a long change log.
    public static boolean isChangeLogPiece(byte[] stored) {
        return stored.length > Integer.BYTES
                && stored[0] == TABLE
                && ByteBuffer.wrap(stored).getInt(1) == CHANGE_LOG_STORAGE;
    }

    /// Whether any KV key can lie in `range`.
    public static boolean overlapsKv(KeyRange range) {
        return range.overlaps(ALL_KV);
    }

    /// The exclusive end of all KV keys.
    public static Key kvEnd() {
        return KV_END;
    }
}
