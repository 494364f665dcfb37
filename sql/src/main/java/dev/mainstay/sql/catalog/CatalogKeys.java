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

    /// Written by each change of the catalog, so that one look says whether a snapshot is current.
    public static final Key EPOCH = Keyspace.CATALOG_EPOCH;

    /// The counter of oids; counts from [#FIRST_OID].
    public static final Key OIDS = Key.copyOf(Keyspace.CATALOG, CatalogPrefix.OID_COUNTER);

    /// What the last NOTIFY sent. Nobody reads it there: every node finds each of its versions
    /// among the committed changes.
    public static final Key MESSAGES = Key.copyOf(Keyspace.CATALOG, CatalogPrefix.NOTIFICATIONS);

    /// Smaller ones belong to built-in objects.
    public static final int FIRST_OID = Oids.FIRST_OF_USERS;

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

    /// A relation's descriptor, for transactions that rely on it.
    public static Key relation(int oid) {
        return object(CatalogPrefix.RELATION, oid);
    }

    /// Whose descriptor lies under this key; 0 if none does.
    public static int relation(Key key) {
        var bytes = key.bytes();
        return bytes.length == 6
                        && bytes[0] == Keyspace.CATALOG
                        && bytes[1] == CatalogPrefix.RELATION
                ? ByteBuffer.wrap(bytes).getInt(2)
                : 0;
    }

    /// Exists as long as something has this name, so that two transactions can't both give it.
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
