package dev.mainstay.sql.txn.store;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.CommitIntents;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// Turns a transaction's effects into log commands. Usually that is one `Commit`. Large effects
/// that `IntentStaging` has not staged are split into `Stage` commands, which must all be applied,
/// in any order, before the `Commit`.
public final class CommitCommands {

    /// The size of one part, well below the limit of a log entry.
    public static final long PART_BYTES = 700 << 10;

    private static final int OVERHEAD = 16;

    private final ReplicatedStore.Effects effects;
    private final long since;
    private final LongSupplier ids;
    private final List<Command> commands = new ArrayList<>();
    private List<Write> writes = new ArrayList<>();
    private List<Expect> expects = new ArrayList<>();
    private long bytes;

    private CommitCommands(ReplicatedStore.Effects effects, long since, LongSupplier ids) {
        this.effects = effects;
        this.since = since;
        this.ids = ids;
    }

    /// Returns the commands, with the commit last.
    ///
    /// @param since the value for `Command.since`
    /// @param ids supplies new transaction ids for the parts
    public static List<Command> of(ReplicatedStore.Effects effects, long since, LongSupplier ids) {
        return new CommitCommands(effects, since, ids).split();
    }

    private List<Command> split() {
        var purged = effects.purged();
        if (purged != null) {
            return List.of(
                    new Purge(effects.id(), since, effects.writes(), effects.expects(), purged));
        }
        assert effects.spilled() == null : "spilled effects are staged as intents";
        var intents = effects.intents();
        if (intents != null) {
            return List.of(
                    new CommitIntents(
                            commit(intents.parts(), effects.writes(), effects.expects()),
                            intents.txn()));
        }
        effects.writes().forEach(this::add);
        effects.expects().forEach(this::add);
        commands.add(commit(commands.size(), writes, expects));
        return commands;
    }

    private Commit commit(int parts, List<Write> lastWrites, List<Expect> lastExpects) {
        return new Commit(
                effects.id(),
                since,
                effects.readAt(),
                effects.lockTerm(),
                parts,
                lastWrites,
                lastExpects,
                effects.ranges());
    }

    private void add(Write write) {
        int value = write instanceof Write.Put put ? put.value().length : 0;
        makeRoom(write.key().length() + value);
        writes.add(write);
    }

    private void add(Expect expect) {
        makeRoom(expect.key().length());
        expects.add(expect);
    }

    private void makeRoom(long more) {
        bytes += more + OVERHEAD;
        if (bytes > PART_BYTES && !(writes.isEmpty() && expects.isEmpty())) {
            checkCanBeParted();
            commands.add(
                    new Stage(
                            new TxnId(0, ids.getAsLong()),
                            since,
                            effects.id().low(),
                            commands.size(),
                            writes,
                            expects));
            writes = new ArrayList<>();
            expects = new ArrayList<>();
            bytes = more + OVERHEAD;
        }
    }

    /// Staged parts are found by the transaction's id. Two attempts with the same idempotency key
    /// can share an id, and their parts would get mixed.
    private void checkCanBeParted() {
        if (effects.id().high() != 0) {
            throw SqlErrors.limitExceeded("the transaction changes too much for an idempotency key")
                    .withDetail(
                            "With ha.idempotency_key it may write %d kB to tables that existed"
                                            .formatted(PART_BYTES >> 10)
                                    + " before it.");
        }
    }
}
