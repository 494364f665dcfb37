package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;

/// An extension that is installed.
///
/// @param isAscii whether the database's default collation knows only ASCII, as `citext` then does
public record Extension(
        int oid, String name, int namespace, int owner, String version, boolean isAscii)
        implements CatalogObject {

    /// The first oid of the extensions that CREATE EXTENSION installs. It must not be below 16384:
    /// pg_dump takes such an extension for built in, and leaves it out of the dump.
    public static final int FIRST_OID = 2_000_000_000;

    /// The number that stands for [#FIRST_OID] in stored keys and values.
    private static final int FIRST_STORED = 13_590;

    public Extension(int oid, String name, int namespace, int owner, String version) {
        this(oid, name, namespace, owner, version, false);
    }

    public Extension with(int newNamespace, int newOwner) {
        return new Extension(oid, name, newNamespace, newOwner, version, isAscii);
    }

    @Override
    public Key key() {
        return key(oid);
    }

    /// Returns the key that the store has while a database has an extension.
    public static byte[] storedKey(int database, int oid) {
        return CatalogKeys.stored(database, key(oid)).bytes();
    }

    static Key key(int oid) {
        return CatalogKeys.object(CatalogPrefix.EXTENSION, toStored(oid));
    }

    static int toStored(int oid) {
        return oid >= FIRST_OID ? oid - FIRST_OID + FIRST_STORED : oid;
    }

    static int fromStored(int number) {
        return number >= FIRST_STORED ? number - FIRST_STORED + FIRST_OID : number;
    }
}
