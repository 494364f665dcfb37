package dev.mainstay.statemachine.mvcc;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The oldest revision whose state the users of a SQL database may read. The horizon lies above the
/// history floor where history has expired or was erased, and is stored all the same: the floor is
/// one for all databases, and cannot pass the recent bound. Apply knows nothing of the horizon.
public final class HistoryHorizon {

    /// The replicated setting with the revision up to which history has expired. Unlike a key, a
    /// setting makes no revision that would expire in its turn.
    public static final String EXPIRED = "history_expired";

    private HistoryHorizon() {}

    public static long of(ReadView view, int database) {
        return Math.max(view.historyFloor(), Math.max(expired(view), erased(view, database)));
    }

    public static long expired(ReadView view) {
        var value = view.setting(EXPIRED);
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    /// Returns the revision before which an administrator has erased a database's history, or 0.
    public static long erased(ReadView view, int database) {
        return erased(view.record(erasedKey(database).bytes()));
    }

    /// @param record that of an [#erasedKey]
    public static long erased(byte @Nullable [] record) {
        return record == null ? 0 : ByteBuffer.wrap(record).getLong(VersionRecords.SQL_HEADER);
    }

    public static Key erasedKey(int database) {
        var key = ByteBuffer.allocate(6).put(Keyspace.CATALOG).put(CatalogPrefix.ERASED_HISTORY);
        return Key.wrap(key.putInt(database).array());
    }

    /// Returns the value of [#EXPIRED] or of an [#erasedKey].
    public static byte[] encode(long revision) {
        return ByteBuffer.allocate(Long.BYTES).putLong(revision).array();
    }
}
