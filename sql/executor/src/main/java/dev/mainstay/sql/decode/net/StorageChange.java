package dev.mainstay.sql.decode.net;

import dev.mainstay.sql.catalog.CatalogCodec;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.statemachine.mvcc.ByteSource;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.Objects;

/// A note for the decoding of net changes that says why a transaction has given a table a new
/// storage number. The descriptors alone do not tell a TRUNCATE, which subscribers must repeat,
/// from a rewrite, which they must not see.
///
/// Only releases up to 0.5 write notes. A note's key is [#imageKey] of the new number and no
/// changed key.
///
/// After a rewrite the commit shows only the table's final rows. So the first write of each key has
/// also stored an *image*: the key's value from before, which is empty if the key was absent.
///
/// @param before the table's descriptor until the change, which no catalog may ever have had
/// @param statement a number that the notes of one statement share
record StorageChange(Cause cause, int database, Relation before, int storage, int statement) {

    /// The keys of all notes and images begin with this storage number, which no relation has.
    static final int STORAGE = 2;

    static final int PREFIX_BYTES = 9;

    /// Why a table has new storage.
    ///
    /// @param isCascade with `restartsIdentity`, the options of a TRUNCATE
    record Cause(Kind kind, boolean isCascade, boolean restartsIdentity) {

        static final Cause EMPTY = new Cause(Kind.EMPTY, false, false);
    }

    /// The names of the constants are part of the disk format.
    enum Kind {
        TRUNCATE,
        /// The table had no rows, so all rows of the new storage are inserts.
        EMPTY,
        /// The rows were copied, and later changes have images.
        REWRITE
    }

    static StorageChange decode(int storage, byte[] value) {
        var source = new ByteSource(value);
        var cause = new Cause(Kind.valueOf(source.text()), source.flag(), source.flag());
        int database = source.int32();
        int statement = source.int32();
        var before =
                (Relation)
                        Objects.requireNonNull(
                                CatalogCodec.decode(source.blob(), source.blob(), 0));
        return new StorageChange(cause, database, before, storage, statement);
    }

    static byte[] imageKey(int tableStorage, byte[] changed) {
        return ByteBuffer.allocate(PREFIX_BYTES + changed.length)
                .put(Keyspace.TABLE)
                .putInt(STORAGE)
                .putInt(tableStorage)
                .put(changed)
                .array();
    }
}
