package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;

/// The keys of [ChangeLog]s, and of the switches that make a database's writers keep one. Part of
/// the disk format.
public final class ChangeLogKeys {
    /// The switches of all databases.
    public static final KeyRange SWITCHES =
            new KeyRange(
                    Key.copyOf(Keyspace.CATALOG, CatalogPrefix.CHANGE_LOG_SWITCH),
                    Key.copyOf(Keyspace.CATALOG, (byte) (CatalogPrefix.CHANGE_LOG_SWITCH + 1)));

    private ChangeLogKeys() {}

    /// Returns the key that each logged transaction of a database overwrites with the end of its
    /// log. The history has the earlier values, and discards them in time.
    public static Key head(int database) {
        return Key.wrap(key(CatalogPrefix.CHANGE_LOG, database, 0).array());
    }

    /// Returns the key that exists while a database's new writers must keep a log.
    public static Key required(int database) {
        return Key.wrap(key(CatalogPrefix.CHANGE_LOG_SWITCH, database, 1).put((byte) 0).array());
    }

    /// Returns the key that is written when the database's last writer without a log has ended.
    public static Key complete(int database) {
        return Key.wrap(key(CatalogPrefix.CHANGE_LOG_SWITCH, database, 1).put((byte) 1).array());
    }

    /// Returns the database of one of the [#SWITCHES].
    public static int database(byte[] key) {
        return ByteBuffer.wrap(key).getInt(2);
    }

    private static ByteBuffer key(byte kind, int database, int more) {
        return ByteBuffer.allocate(6 + more).put(Keyspace.CATALOG).put(kind).putInt(database);
    }

    /// Returns the key of a piece of a long log.
    static byte[] piece(long log, int number) {
        return ByteBuffer.allocate(17)
                .put(Keyspace.TABLE)
                .putInt(Keyspace.CHANGE_LOG_STORAGE)
                .putLong(log)
                .putInt(number)
                .array();
    }
}
