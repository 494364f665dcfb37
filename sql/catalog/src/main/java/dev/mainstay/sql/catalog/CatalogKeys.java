package dev.mainstay.sql.catalog;

import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Builds the keys of the catalog: [Keyspace#CATALOG], a [CatalogPrefix], and the object's numbers.
/// Part of the disk format.
public final class CatalogKeys {

    /// Every change of the catalog writes this key, so that one read tells whether a snapshot is
    /// current.
    public static final Key EPOCH = Keyspace.CATALOG_EPOCH;

    /// The counter of oids; counts from [#FIRST_OID].
    public static final Key OIDS = Key.copyOf(Keyspace.CATALOG, CatalogPrefix.OID_COUNTER);

    private static final byte[] MESSAGES = {Keyspace.CATALOG, CatalogPrefix.NOTIFICATIONS};

    /// The kinds of objects among which some belong to the whole cluster.
    private static final byte[] SHARED_KINDS = {
        CatalogPrefix.GRANTS,
        CatalogPrefix.DATABASE,
        CatalogPrefix.COMMENT,
        CatalogPrefix.CTYPE_MARK,
        CatalogPrefix.ROLE_KEY,
        CatalogPrefix.ROLE_MEMBERSHIP,
        CatalogPrefix.ROLE_SETTINGS,
        CatalogPrefix.ROLE,
        CatalogPrefix.SUBSCRIPTION
    };

    /// Smaller oids belong to built-in objects.
    public static final int FIRST_OID = Oids.FIRST_USER_OID;

    static final Key OBJECTS = Key.copyOf(Keyspace.CATALOG, CatalogPrefix.FIRST_OBJECT);
    static final Key OBJECTS_END =
            Key.copyOf(Keyspace.CATALOG, (byte) (CatalogPrefix.LAST_OBJECT + 1));

    private CatalogKeys() {}

    static Key object(byte kind, int... numbers) {
        var key = new ByteSink(2 + 4 * numbers.length).int8(Keyspace.CATALOG).int8(kind);
        for (int number : numbers) {
            key.int32(number);
        }
        return Key.wrap(key.toByteArray());
    }

    /// Returns the key that NOTIFY writes. It is never read directly: every node finds each of its
    /// versions in the feed of committed changes.
    public static Key messages(int database) {
        return DatabaseKeys.suffixed(database, MESSAGES);
    }

    /// Returns the database whose notifications a key holds, or 0 for any other key.
    public static int databaseOfMessages(Key key) {
        var bytes = key.bytes();
        return bytes.length >= 2 && Arrays.equals(bytes, 0, 2, MESSAGES, 0, 2)
                ? DatabaseKeys.suffix(key, MESSAGES.length)
                : 0;
    }

    /// Returns whether the key of an object or of a name is the same in all databases.
    public static boolean isShared(Key key) {
        var bytes = key.bytes();
        return switch (bytes[bytes[1] == CatalogPrefix.NAME ? 2 : 1]) {
            case CatalogPrefix.DATABASE, CatalogPrefix.ROLE, CatalogPrefix.SUBSCRIPTION -> true;
            case CatalogPrefix.CTYPE_MARK,
                    CatalogPrefix.ROLE_KEY,
                    CatalogPrefix.ROLE_MEMBERSHIP,
                    CatalogPrefix.ROLE_SETTINGS ->
                    true;
            case CatalogPrefix.COMMENT, CatalogPrefix.GRANTS -> {
                int catalog = ByteBuffer.wrap(bytes).getInt(2);
                yield catalog == BuiltInObjects.CLASS_ROLE
                        || catalog == BuiltInObjects.CLASS_DATABASE;
            }
            default -> false;
        };
    }

    /// Returns the key in the store for the key of an object or of a name in a database.
    static Key stored(int database, Key key) {
        return isShared(key) ? key : DatabaseKeys.stored(database, key);
    }

    /// Returns the key by which a database knows a stored object, or null if the object belongs to
    /// another database.
    static @Nullable Key inDatabase(int database, Key stored) {
        return isShared(stored) ? stored : DatabaseKeys.original(database, stored);
    }

    /// Returns whether a stored key is that of an object which a database sees, and no statistics.
    public static boolean isDefinitionIn(int database, Key stored) {
        return Keyspace.isDefinition(stored.bytes())
                && !stored.equals(EPOCH)
                && DatabaseKeys.kind(stored.bytes()) != CatalogPrefix.STATISTICS
                && inDatabase(database, stored) != null;
    }

    /// Returns ranges of the store that hold all objects of a database, and few others.
    static List<KeyRange> ranges(int database) {
        var others = object(CatalogPrefix.IN_DATABASE);
        if (database == DatabaseKeys.FIRST) {
            return List.of(new KeyRange(OBJECTS, others));
        }
        var ranges = new ArrayList<KeyRange>();
        for (byte kind : SHARED_KINDS) {
            ranges.add(new KeyRange(object(kind), object((byte) (kind + 1))));
        }
        ranges.add(
                new KeyRange(
                        object(CatalogPrefix.IN_DATABASE, database),
                        object(CatalogPrefix.IN_DATABASE, database + 1)));
        return ranges;
    }

    /// Returns the oid of the relation of a database whose descriptor has this stored key, or 0.
    public static int relation(int database, Key stored) {
        var key =
                stored.bytes()[0] == Keyspace.CATALOG && stored.length() >= 6
                        ? DatabaseKeys.original(database, stored)
                        : null;
        return key != null && key.bytes()[1] == CatalogPrefix.RELATION
                ? ByteBuffer.wrap(key.bytes()).getInt(2)
                : 0;
    }

    /// Returns the key that exists while an object has this name, so that two transactions cannot
    /// both take the name.
    ///
    /// @param kind the object's [CatalogPrefix]; indexes share the names of relations
    static Key name(byte kind, int namespace, String name) {
        var bytes = name.getBytes(StandardCharsets.UTF_8);
        return Key.wrap(
                new ByteSink(8 + bytes.length)
                        .int8(Keyspace.CATALOG)
                        .int8(CatalogPrefix.NAME)
                        .int8(kind)
                        .int32(namespace)
                        .raw(bytes)
                        .toByteArray());
    }

    public static boolean isBuiltIn(int oid) {
        return Integer.compareUnsigned(oid, FIRST_OID) < 0;
    }

    public static boolean isUserDefined(int oid) {
        return !isBuiltIn(oid);
    }
}
