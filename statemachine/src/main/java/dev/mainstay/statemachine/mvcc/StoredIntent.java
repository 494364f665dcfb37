package dev.mainstay.statemachine.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// What a large transaction does to one key, and which writes of other transactions it cannot
/// survive. The stored form is a byte with the action and the guard, followed by `payload`.
///
/// @param payload the value of a put; after an early fold, the revision of the version that the
///   intent ended
@SuppressWarnings("EnumOrdinal") // the order of actions and guards is part of the disk format
public record StoredIntent(Action action, Guard guard, byte[] payload) {
    private static final Action[] ACTIONS = Action.values();
    private static final Guard[] GUARDS = Guard.values();

    public enum Action {
        /// The transaction only has an expectation of the key.
        NONE,
        PUT,
        DELETE,
        /// The put was folded early. The row stays until the change is recorded in its turn.
        FOLDED_PUT,
        FOLDED_DELETE
    }

    /// What keeps an expectation true that held when it was staged.
    public enum Guard {
        NONE,
        UNCHANGED,
        NOT_DELETED;

        public boolean isBrokenBy(boolean isDeletion) {
            return this == UNCHANGED || (this == NOT_DELETED && isDeletion);
        }
    }

    /// Returns whether the intent writes, and `current` does not show the write yet.
    public boolean isUnfolded() {
        return action == Action.PUT || action == Action.DELETE;
    }

    public boolean isPut() {
        return action == Action.PUT || action == Action.FOLDED_PUT;
    }

    /// Returns the record that an unfolded intent of `revision` writes, or null for a deletion.
    public byte @Nullable [] record(long revision) {
        if (!isPut()) {
            return null;
        }
        var record = new byte[VersionRecords.SQL_HEADER + payload.length];
        BigEndian.int64(record, 0, revision);
        System.arraycopy(payload, 0, record, VersionRecords.SQL_HEADER, payload.length);
        return record;
    }

    /// Returns this intent after an early fold, which ended the version of revision `previous`.
    public StoredIntent folded(long previous) {
        var folded = isPut() ? Action.FOLDED_PUT : Action.FOLDED_DELETE;
        return new StoredIntent(folded, Guard.NONE, MetaRows.number(previous));
    }

    /// Returns the revision of the version that an early fold ended, or 0.
    public long previous() {
        return MetaRows.number(payload);
    }

    public byte[] encode() {
        var row = new byte[1 + payload.length];
        row[0] = (byte) (action.ordinal() | guard.ordinal() << 4);
        System.arraycopy(payload, 0, row, 1, payload.length);
        return row;
    }

    public static StoredIntent decode(byte[] row) {
        return new StoredIntent(
                ACTIONS[row[0] & 0xF], GUARDS[row[0] >> 4], Arrays.copyOfRange(row, 1, row.length));
    }
}
