package dev.mainstay.sql.decode;

import dev.mainstay.sql.decode.plugin.PluginOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command of the replication protocol. SHOW is left to the SQL parser.
public sealed interface ReplicationCommand {

    record IdentifySystem() implements ReplicationCommand {}

    /// @param plugin null for a physical slot
    record CreateSlot(
            String name,
            boolean isTemporary,
            @Nullable String plugin,
            Snapshot snapshot,
            boolean reservesWal,
            boolean isTwoPhase,
            boolean isFailover)
            implements ReplicationCommand {}

    /// What becomes of the snapshot at which a new logical slot begins.
    enum Snapshot {
        EXPORT,
        USE,
        NOTHING
    }

    /// An option that the command does not name is null.
    record AlterSlot(String name, @Nullable Boolean isTwoPhase, @Nullable Boolean isFailover)
            implements ReplicationCommand {}

    record DropSlot(String name, boolean waits) implements ReplicationCommand {}

    record ReadSlot(String name) implements ReplicationCommand {}

    record Start(String slot, long lsn, List<PluginOption> options) implements ReplicationCommand {}
}
