package dev.mainstay.sql.txn;

import dev.mainstay.statemachine.mvcc.Keyspace;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Records what a transaction changes in a table after it has rewritten that table. The commit
/// shows only the table's final rows, and logical decoding must tell the changed ones from the
/// copied ones. So the first write of each key also stores the key's value from before. Not
/// thread-safe.
///
/// An image's key is [#prefix] of the table's storage number, and then the changed key. Its value
/// is empty if the key was absent.
public final class BeforeImages {

    /// The keys of all images begin with this storage number, which no relation has.
    public static final int STORAGE = 2;

    public static final int PREFIX_BYTES = 9;

    /// The storage number that begins the keys of the chunks of large values.
    private static final int CHUNKS = 1;

    private static final byte[] ABSENT = {};

    private final Transaction transaction;

    /// For each tracked storage number, that of its table.
    private final Map<Integer, Integer> tracked = new HashMap<>();

    private boolean isDecoded;

    BeforeImages(Transaction transaction) {
        this.transaction = transaction;
    }

    /// Declares that logical decoding will read the storages that the transaction replaces, even
    /// those that no other transaction has seen.
    public void markDecoded() {
        isDecoded = true;
    }

    boolean isDecoded() {
        return isDecoded;
    }

    /// Begins to record the changes of a table's rows and large values, or of one of its indexes.
    public void track(int storage, int tableStorage) {
        tracked.put(storage, tableStorage);
    }

    public static byte[] prefix(int tableStorage) {
        return key(tableStorage, ABSENT);
    }

    public static byte[] key(int tableStorage, byte[] changed) {
        return ByteBuffer.allocate(PREFIX_BYTES + changed.length)
                .put(Keyspace.TABLE)
                .putInt(STORAGE)
                .putInt(tableStorage)
                .put(changed)
                .array();
    }

    /// Whether a key of a table is that of a chunk of a large value.
    static boolean isChunk(byte[] key) {
        return key.length > Integer.BYTES && ByteBuffer.wrap(key).getInt(1) == CHUNKS;
    }

    /// Stores the image of a key that is about to be written, unless it has one.
    void save(byte[] key) {
        if (tracked.isEmpty() || key[0] != Keyspace.TABLE) {
            return;
        }
        var bytes = ByteBuffer.wrap(key);
        boolean isChunk = isChunk(key);
        var table = tracked.get(bytes.getInt(isChunk ? 1 + Integer.BYTES : 1));
        if (table == null || transaction.hasWritten(key(table, key))) {
            return;
        }
        var old = transaction.getNewest(key);
        if (old != null) {
            transaction.put(
                    key(table, key),
                    Arrays.copyOfRange(old.value(), old.offset(), old.value().length));
        } else if (!isChunk) {
            transaction.put(key(table, key), ABSENT);
        }
    }
}
