package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.txn.store.ReplicatedStore;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.BackgroundPacer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// A pipeline for the large commands of one load or transaction. The commands in flight may be
/// applied in any order. Belongs to one thread.
///
/// While other transactions commit, only one command is in flight, so that a short transaction
/// waits for one large command at most.
final class BulkCommands implements ReplicatedStore.Pipeline {
    private static final int IN_FLIGHT_MAX = 2;

    /// For how many commands the pipeline yields after another transaction has committed.
    private static final int YIELDING_COMMANDS = 64;

    /// The pipeline also yields for its first commands, from whose verdicts it learns whether
    /// others commit.
    private static final int FIRST_COMMANDS = 3;

    private final Gateway gateway;
    private final LongConsumer pacing;
    private final BulkRevisions loads;
    private final Duration timeout;
    private final Deque<InFlight> inFlight = new ArrayDeque<>();

    /// The highest revision in a verdict so far, or 0.
    private long revision;

    /// For how many more verdicts the pipeline yields.
    private int yielding = FIRST_COMMANDS;

    private record InFlight(RetriedCommand command, Consumer<Verdict> check) {}

    /// @param pacing waits until the members can take so many bytes
    BulkCommands(Gateway gateway, LongConsumer pacing, BulkRevisions loads, Duration timeout) {
        this.loads = loads;
        this.gateway = gateway;
        this.pacing = pacing;
        this.timeout = timeout;
    }

    @Override
    public void send(Command command, long bytes, Consumer<Verdict> check) {
        awaitAllBut(isYielding() ? 0 : IN_FLIGHT_MAX - 1);
        assert inFlight.size() < IN_FLIGHT_MAX : inFlight.size() + " commands are in flight";
        pacing.accept(bytes);
        long began = System.nanoTime();
        inFlight.add(
                new InFlight(new RetriedCommand(gateway, command, timeout, loads::note), check));
        if (bytes >= IntentCommands.BUDGETED_BYTES_MIN && BackgroundPacer.isYielding()) {
            finish();
            BackgroundPacer.paceCommand(System.nanoTime() - began);
        }
    }

    @Override
    public void finish() {
        awaitAllBut(0);
    }

    private void awaitAllBut(int count) {
        while (inFlight.size() > count) {
            var oldest = inFlight.remove();
            var verdict = CommitVerdicts.ofPart(oldest.command.await());
            switch (verdict) {
                case Verdict.Committed own -> observe(own.revision() - 1, own.revision());
                case Verdict.Done own -> observe(own.revision(), own.revision());
                default -> {}
            }
            oldest.check.accept(verdict);
        }
    }

    /// Takes the revisions before and after a command. A gap since the last command shows that
    /// another transaction has committed, unless other loads account for it.
    private void observe(long before, long after) {
        yielding =
                revision != 0 && !loads.areFewLoads(revision, before)
                        ? YIELDING_COMMANDS
                        : Math.max(0, yielding - 1);
        revision = Math.max(revision, after);
    }

    @Override
    public boolean isYielding() {
        return yielding > 0;
    }
}
