package dev.mainstay.sql.service;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Copyable;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Replication slots as one session uses them: named positions from which history is retained,
/// shared by all nodes. Each change commits at once, independently of the caller's transaction.
public interface ReplicationSlots {

    /// The properties that a slot gets when it is created.
    ///
    /// @param plugin the output plugin; null for a physical slot
    /// @param database 0 for a physical slot
    /// @param isFailover what the client has asked for. Every permanent slot survives a failover
    @Copyable
    record Definition(
            String name,
            @Nullable String plugin,
            int database,
            boolean isTemporary,
            boolean isTwoPhase,
            boolean isFailover)
            implements ReplicationSlotsDefinitionBuilder.With {

        public Definition(
                String name,
                @Nullable String plugin,
                int database,
                boolean isTemporary,
                boolean isTwoPhase) {
            this(name, plugin, database, isTemporary, isTwoPhase, false);
        }
    }

    /// A row of `pg_replication_slots`.
    ///
    /// @param lsn the slot's position; 0 if it has never retained anything
    /// @param status the `wal_status`
    /// @param hasTimedOut whether the slot is lost because it was idle for too long
    /// @param activeProcess the session that uses the slot, on any node
    record SlotStatus(
            Definition definition,
            long lsn,
            boolean isKept,
            @Nullable String status,
            boolean hasTimedOut,
            @Nullable Integer activeProcess) {}

    /// The arguments of `pg_logical_slot_get_changes` and its relatives.
    ///
    /// @param uptoLsn the last transaction ends at or before this LSN
    /// @param uptoRows the result ends with the transaction that reaches this many rows
    /// @param options the plugin's options as names and values, by turns
    /// @param isPeek whether the slot stays where it is
    record ChangeRequest(
            String slot,
            long uptoLsn,
            long uptoRows,
            List<String> options,
            boolean isBinary,
            boolean isPeek) {}

    /// Returns all slots in name order.
    List<SlotStatus> all();

    /// Returns a line of `ha.health` for each logical slot that is lost or keeps failing.
    List<String> problems();

    /// Returns a slot's definition, or throws 42704.
    Definition definition(String name);

    /// Creates a slot. Returns its LSN, or 0 if it does not retain history.
    long create(Definition slot, boolean keepsHistory);

    /// Creates a slot at the position of another, and returns that position.
    long copy(String original, Definition copy);

    /// Advances a slot, at most to the end of the log, and returns its new LSN.
    long advance(String name, long lsn);

    /// @param waits whether to wait until no other session uses the slot, instead of failing
    void drop(String name, boolean waits);

    /// Sends a message to the logical slots of the session's database, and returns its LSN.
    long emit(boolean isTransactional, String prefix, byte[] content);

    /// Returns the rows `(lsn, xid, data)` of a logical slot's changes.
    Iterator<@Nullable Object> changes(ChangeRequest request);

    /// Throws unless a text is a valid name of a slot.
    static void checkName(String name) {
        if (name.isEmpty()) {
            throw new SqlException(
                    SqlState.INVALID_NAME, "replication slot name \"\" is too short");
        }
        if (name.length() > 63) {
            throw new SqlException(
                    SqlState.NAME_TOO_LONG, "replication slot name \"" + name + "\" is too long");
        }
        if (!name.matches("[a-z0-9_]+")) {
            throw new SqlException(
                            SqlState.INVALID_NAME,
                            "replication slot name \"" + name + "\" contains invalid character")
                    .withHint(
                            "Replication slot names may only contain lower case letters, numbers,"
                                    + " and the underscore character.");
        }
    }
}
