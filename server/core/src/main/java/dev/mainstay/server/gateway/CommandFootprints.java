package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.List;
import java.util.Objects;

/// Classifies commands by their effect on disk space. Commands that grow the state are refused
/// while the disk is nearly full, as under etcd's NOSPACE alarm.
public final class CommandFootprints {

    /// A lease whose keys and values are this small needs almost no space to expire.
    private static final long SMALL_LEASE_BYTES = 1 << 10;

    private CommandFootprints() {}

    /// Classifies the expiry of a lease. A small lease may expire as long as any command is
    /// accepted, so that a dead client's lock is released. A large lease copies its values to the
    /// history like any delete, and must leave the space that is needed to drop history. May block
    /// on the disk.
    static Footprint ofExpiry(Store store, long lease) {
        try (var view = store.openReadView()) {
            long bytes = 0;
            for (var key : view.leaseKeys(lease, SMALL_LEASE_BYTES + 1)) {
                var version = view.get(key);
                bytes += key.length() + (version == null ? 0 : version.value().length);
                if (bytes > SMALL_LEASE_BYTES) {
                    return Footprint.DELETES;
                }
            }
            return Footprint.FREES;
        }
    }

    public static Footprint of(Command command) {
        return switch (command) {
            case Command.KvTxn txn -> of(puts(txn.success()) || puts(txn.failure()));
            // A staged transaction is judged by its own writes: its parts were already admitted.
            case Command.Commit commit
                    when commit.parts() == 0
                            && commit.writes().stream()
                                    .allMatch(CommandFootprints::isRangeMarker) ->
                    Footprint.FREES;
            case Command.Commit commit -> of(adds(commit.writes()));
            case Command.Stage part -> of(adds(part.writes()));
            case Command.StageIntents part ->
                    of(
                            adds(
                                    part.intents().stream()
                                            .map(Command.Intent::write)
                                            .filter(Objects::nonNull)
                                            .toList()));
            case Command.CommitIntents large -> of(adds(large.commit().writes()));
            // Like a delete, a fold copies old versions to the history before it frees anything.
            case Command.FoldIntents _ -> Footprint.DELETES;
            case Command.Ingest run -> of(isData(run.rows().last()));
            case Command.GrantLease _ -> Footprint.GROWS;
            case Command.RevokeLease _, Command.ExpireLease _ -> Footprint.DELETES;
            case Command.RaiseHistoryFloor _,
                    Command.Compact _,
                    Command.RaiseOutcomeFloor _,
                    Command.PutSetting _,
                    Command.VoidTxn _,
                    Command.NodeStart _,
                    Command.Unstage _,
                    Command.DiscardIntents _,
                    Command.Fork _,
                    Command.Purge _ ->
                    Footprint.FREES;
        };
    }

    /// Returns whether a write only moves the rows of a dropped table towards their deletion.
    private static boolean isRangeMarker(Command.Write write) {
        var key = write.key().bytes();
        return key.length > 1
                && key[0] == Keyspace.CATALOG
                && (key[1] == CatalogPrefix.DEAD_RANGE || key[1] == CatalogPrefix.RETAINED_RANGE);
    }

    private static Footprint of(boolean puts) {
        return puts ? Footprint.GROWS : Footprint.DELETES;
    }

    /// Returns whether writes add data. Even DROP TABLE writes catalog rows, so catalog writes
    /// count only if they add more names than they remove.
    private static boolean adds(List<Command.Write> writes) {
        int named = 0;
        for (var write : writes) {
            boolean isPut = write instanceof Command.Write.Put;
            if (Keyspace.isName(write.key())) {
                named += isPut ? 1 : -1;
            } else if (isPut && isData(write.key())) {
                return true;
            }
        }
        return named > 0;
    }

    /// Returns whether writing a key adds data. A change log is history, like the old values that a
    /// delete leaves. A transaction that adds rows is refused for those rows.
    private static boolean isData(Key key) {
        return key.bytes()[0] != Keyspace.CATALOG && !Keyspace.isChangeLogPiece(key.bytes());
    }

    private static boolean puts(List<KvOp> steps) {
        for (var step : steps) {
            boolean puts =
                    switch (step) {
                        case KvOp.Put _ -> true;
                        case KvOp.Txn txn -> puts(txn.success()) || puts(txn.failure());
                        case KvOp.Range _, KvOp.Delete _ -> false;
                    };
            if (puts) {
                return true;
            }
        }
        return false;
    }
}
