package dev.mainstay.sql.change;

import dev.mainstay.statemachine.mvcc.Keyspace;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// A replication slot as it is stored, under its name in [Keyspace#SLOTS].
///
/// @param revision the revision that is visible at `lsn`; 0 if the slot retains nothing
/// @param lsn 0 if it has never retained anything
/// @param usedMillis when it was created or last advanced, since 1970
record StoredSlot(String name, long revision, long lsn, long usedMillis) {

    static final byte[] FROM = Keyspace.SLOTS.from().bytes();
    static final byte[] TO = Objects.requireNonNull(Keyspace.SLOTS.to()).bytes();

    /// Returns all slots in name order.
    static List<StoredSlot> all(ReadView view) {
        var found = new ArrayList<StoredSlot>();
        try (var stored = view.records(FROM, TO, false)) {
            while (stored.next()) {
                var key = stored.key();
                var name =
                        new String(
                                key, FROM.length, key.length - FROM.length, StandardCharsets.UTF_8);
                var value = ByteBuffer.wrap(stored.value()).position(VersionRecords.SQL_HEADER);
                found.add(new StoredSlot(name, value.getLong(), value.getLong(), value.getLong()));
            }
        }
        return found;
    }

    byte[] key() {
        var text = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(FROM.length + text.length).put(FROM).put(text).array();
    }

    byte[] value() {
        return ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(revision)
                .putLong(lsn)
                .putLong(usedMillis)
                .array();
    }

    /// Whether everything committed after the slot's position is still retained.
    boolean isKept(ReadView view) {
        return revision != 0 && revision >= view.historyFloor();
    }

    StoredSlot givenUp() {
        return new StoredSlot(name, 0, lsn, usedMillis);
    }
}
