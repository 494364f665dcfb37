package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Builds the keys of the catalog: [Keyspace#CATALOG], a [CatalogPrefix], and the object's numbers.
/// Part of the disk format.
public final class CatalogKeys {

    /// Every change of the catalog writes this key, so that one read tells whether a snapshot is
    /// current.
    public static final Key EPOCH = Keyspace.CATALOG_EPOCH;

    /// The counter of oids; counts from [#FIRST_OID].
    public static final Key OIDS = Key.copyOf(Keyspace.CATALOG, CatalogPrefix.OID_COUNTER);

    /// The key that NOTIFY writes. It is never read directly: every node finds each of its versions
    /// in the feed of committed changes.
    public static final Key MESSAGES = Key.copyOf(Keyspace.CATALOG, CatalogPrefix.NOTIFICATIONS);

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

    /// Returns the key of a relation's descriptor.
    public static Key relation(int oid) {
        return object(CatalogPrefix.RELATION, oid);
    }

    /// Returns the oid of the relation whose descriptor has this key, or 0.
    public static int relation(Key key) {
        var bytes = key.bytes();
        return bytes.length == 6
                        && bytes[0] == Keyspace.CATALOG
                        && bytes[1] == CatalogPrefix.RELATION
                ? ByteBuffer.wrap(bytes).getInt(2)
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
}
