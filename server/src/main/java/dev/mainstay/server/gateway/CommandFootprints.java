package dev.mainstay.server.gateway;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.KvOp;
import dev.mainstay.statemachine.mvcc.Keyspace;
import java.util.List;

/// What each command does to the space on disk. What lets the state grow is refused while the disk
/// is nearly full, as etcd does under its alarm NOSPACE.
public final class CommandFootprints {

    /// Of keys and values on a lease whose expiry takes next to nothing.
    private static final long SMALL_LEASE_BYTES = 1 << 10;

    private CommandFootprints() {}

    /// The expiry of a small lease is taken as long as anything is, so that a dead holder's lock
    /// passes on. That of a large one copies its values to the history, like any delete, and must
    /// leave the room that it takes to let history go. May wait for the disk.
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
            // What its parts put was let in with them.
            case Command.Commit commit when commit.writes().isEmpty() && commit.parts() == 0 ->
                    Footprint.FREES;
            case Command.Commit commit -> of(adds(commit.writes()));
            case Command.Stage part -> of(adds(part.writes()));
            case Command.GrantLease _ -> Footprint.GROWS;
            case Command.RevokeLease _, Command.ExpireLease _ -> Footprint.DELETES;
            case Command.RaiseHistoryFloor _,
                    Command.Compact _,
                    Command.RaiseOutcomeFloor _,
                    Command.PutSetting _,
                    Command.VoidTxn _,
                    Command.NodeStart _,
                    Command.Unstage _,
                    Command.Purge _ ->
                    Footprint.FREES;
        };
    }

    private static Footprint of(boolean puts) {
        return puts ? Footprint.GROWS : Footprint.DELETES;
    }

    /// No table can be dropped without rows of the catalog. They count where more objects are named
    /// than names given up.
    private static boolean adds(List<Command.Write> writes) {
        int named = 0;
        for (var write : writes) {
            boolean isPut = write instanceof Command.Write.Put;
            if (Keyspace.isName(write.key())) {
                named += isPut ? 1 : -1;
            } else if (isPut && write.key().bytes()[0] != Keyspace.CATALOG) {
                return true;
            }
        }
        return named > 0;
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
