package dev.mainstay.statemachine;

import dev.mainstay.statemachine.apply.Transition;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.CommandCodec;
import dev.mainstay.statemachine.mvcc.StateReader;
import dev.mainstay.statemachine.storage.ByteStore;
import java.nio.ByteBuffer;
import java.util.List;

/// Applies the first commands of a log entry, so that a restore can stop at an LSN within the
/// entry. The resulting state cannot follow its log any further.
///
/// How far a command advances the LSN may depend on the state. So the commands are tried out, and
/// their writes are dropped.
public final class PartialEntry {
    private final ByteStore bytes;
    private final Transition.Header header;
    private final List<ByteBuffer> commands;

    /// @param bytes the state before the entry, which nobody else writes meanwhile
    public PartialEntry(
            ByteStore bytes, long index, long term, long leaderMicros, List<ByteBuffer> commands) {
        this.bytes = bytes;
        this.header = new Transition.Header(index, term, leaderMicros);
        this.commands = List.copyOf(commands);
    }

    /// Returns whether the whole entry would take the state from `lsnBefore` beyond `lsn`.
    public boolean passes(long lsnBefore, long lsn) {
        long most = lsnBefore;
        boolean hasParts = false;
        for (var command : commands) {
            most += command.remaining();
            var decoded = CommandCodec.decode(command);
            hasParts |=
                    decoded instanceof Command.CommitIntents
                            || (decoded instanceof Command.Commit commit && commit.parts() > 0);
        }
        return (hasParts || most > lsn) && run(commands.size(), false) > lsn;
    }

    /// Applies the commands that end at or before `lsn`. A [Store] on the same bytes is stale
    /// afterwards, and may only be closed.
    public void applyUpTo(long lsn) {
        int fitting = 0;
        for (int tooMany = commands.size() + 1; tooMany - fitting > 1; ) {
            int count = (fitting + tooMany) / 2;
            if (run(count, false) <= lsn) {
                fitting = count;
            } else {
                tooMany = count;
            }
        }
        if (fitting > 0) {
            var _ = run(fitting, true);
        }
    }

    /// Executes `count` commands, and returns the LSN after them.
    private long run(int count, boolean isWritten) {
        try (var batch = bytes.newBatch()) {
            var before = new StateReader(bytes).metadata();
            var applied =
                    new Transition(bytes)
                            .apply(
                                    before,
                                    header.withCommandsMax(count),
                                    commands,
                                    _ -> false,
                                    batch);
            if (isWritten) {
                bytes.write(batch);
            }
            return applied.metadata().position().lsn();
        }
    }
}
