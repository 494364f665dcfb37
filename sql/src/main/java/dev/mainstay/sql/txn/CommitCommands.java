package dev.mainstay.sql.txn;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Command.Commit;
import dev.mainstay.statemachine.command.Command.Expect;
import dev.mainstay.statemachine.command.Command.Purge;
import dev.mainstay.statemachine.command.Command.Stage;
import dev.mainstay.statemachine.command.Command.Write;
import dev.mainstay.statemachine.command.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/// A transaction's effects as commands for the log: one, or, if that would be too large, parts that
/// must be applied in any order before the last.
public final class CommitCommands {

    /// Well below what an entry takes.
    private static final long PART_BYTES = 700 << 10;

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

    /// @param since the revision that goes with first attempts
    /// @param ids fresh numbers of transactions, for the parts
    public static List<Command> of(ReplicatedStore.Effects effects, long since, LongSupplier ids) {
        return new CommitCommands(effects, since, ids).split();
    }

    private List<Command> split() {
        var purged = effects.purged();
        if (purged != null) {
            return List.of(
                    new Purge(effects.id(), since, effects.writes(), effects.expects(), purged));
        }
        for (var write : effects.writes()) {
            int value = write instanceof Write.Put put ? put.value().length : 0;
            makeRoom(write.key().length() + value);
            writes.add(write);
        }
        for (var expect : effects.expects()) {
            makeRoom(expect.key().length());
            expects.add(expect);
        }
        commands.add(
                new Commit(
                        effects.id(),
                        since,
                        effects.readAt(),
                        effects.lockTerm(),
                        commands.size(),
                        writes,
                        expects,
                        effects.ranges()));
        return commands;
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

    /// Parts are found by the transaction's number. Two tries that a client has sent with the same
    /// key share it, and would mix them.
    private void checkCanBeParted() {
        if (effects.id().high() != 0) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the transaction changes too much for an idempotency key")
                    .withDetail(
                            "With ha.idempotency_key it may write %d kB to tables that existed"
                                            .formatted(PART_BYTES >> 10)
                                    + " before it.");
        }
    }
}
