package dev.mainstay.server.sql.commit;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.sql.txn.ReplicatedStore;
import dev.mainstay.statemachine.command.Command;
import dev.mainstay.statemachine.command.Verdict;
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
    private static final int IN_FLIGHT_MAX = 3;

    private final Gateway gateway;
    private final LongConsumer pacing;
    private final long timeoutNanos;
    private final Deque<InFlight> inFlight = new ArrayDeque<>();

    /// The revision at the last [#send].
    private long revision;

    private record InFlight(RetriedCommand command, Consumer<Verdict> check) {}

    /// @param pacing waits until the members can take so many bytes
    BulkCommands(Gateway gateway, LongConsumer pacing, long timeoutNanos) {
        this.gateway = gateway;
        this.pacing = pacing;
        this.timeoutNanos = timeoutNanos;
        revision = gateway.since();
    }

    @Override
    public void send(Command command, long bytes, Consumer<Verdict> check) {
        long now = gateway.since();
        boolean areOthersWriting = now - revision > IN_FLIGHT_MAX;
        revision = now;
        awaitAllBut(areOthersWriting ? 0 : IN_FLIGHT_MAX - 1);
        pacing.accept(bytes);
        inFlight.add(new InFlight(new RetriedCommand(gateway, command, timeoutNanos), check));
    }

    @Override
    public void finish() {
        awaitAllBut(0);
    }

    private void awaitAllBut(int count) {
        while (inFlight.size() > count) {
            var oldest = inFlight.remove();
            oldest.check.accept(CommitVerdicts.ofPart(oldest.command.await()));
        }
    }
}
