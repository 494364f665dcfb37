package dev.mainstay.sql.catalog;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// The catalog's keys. After [Keyspace#CATALOG] a letter says what the key is: a small one an
/// object, by its numbers; a capital one something about the catalog. For ever.
public final class CatalogKeys {

    /// Written by each change of the catalog, so that one look says whether a snapshot is current.
    public static final Key EPOCH = Keyspace.CATALOG_EPOCH;

    /// The counter of oids; counts from [#FIRST_OID].
    public static final Key OIDS = Key.copyOf(Keyspace.CATALOG, (byte) 'O');

    /// What the last NOTIFY sent. Nobody reads it there: every node finds each of its versions
    /// among the committed changes.
    public static final Key MESSAGES = Key.copyOf(Keyspace.CATALOG, (byte) 'M');

    /// Smaller ones belong to built-in objects.
    public static final int FIRST_OID = Oids.FIRST_OF_USERS;

    static final Key OBJECTS = Key.copyOf(Keyspace.CATALOG, (byte) 'a');
    static final Key OBJECTS_END = Key.copyOf(Keyspace.CATALOG, (byte) ('z' + 1));

    private CatalogKeys() {}

    static Key object(char kind, int... numbers) {
        var key = new ByteSink(2 + 4 * numbers.length).int8(Keyspace.CATALOG).int8(kind);
        for (int number : numbers) {
            key.int32(number);
        }
        return Key.wrap(key.toByteArray());
    }

    /// A relation's descriptor, for transactions that rely on it.
    public static Key relation(int oid) {
        return object('r', oid);
    }

    /// Whose descriptor lies under this key; 0 if none does.
    public static int relation(Key key) {
        var bytes = key.bytes();
        return bytes.length == 6 && bytes[0] == Keyspace.CATALOG && bytes[1] == 'r'
                ? ByteBuffer.wrap(bytes).getInt(2)
                : 0;
    }

    /// Exists as long as something has this name, so that two transactions can't both give it.
    ///
    /// @param kind r relations and indexes, t types, f functions, n schemas, u roles
    static Key name(char kind, int namespace, String name) {
        var bytes = name.getBytes(StandardCharsets.UTF_8);
        return Key.wrap(
                new ByteSink(8 + bytes.length)
                        .int8(Keyspace.CATALOG)
                        .int8('N')
                        .int8(kind)
                        .int32(namespace)
                        .raw(bytes)
                        .toByteArray());
    }
}
