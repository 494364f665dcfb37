package dev.mainstay.server.node;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.cluster.HistoryComparison;
import dev.mainstay.server.follow.PulledLog;
import dev.mainstay.server.site.ForkImages;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.statemachine.Store;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a copy of a state that differs from the majority's, records an event, and only then has
/// the state replaced. The majority is not always right: if its volumes were put back from old
/// snapshots, this member alone has the newest commits. One thread at a time calls [#runUpkeep].
final class DivergedState {

    private static final Logger LOG = LoggerFactory.getLogger(DivergedState.class);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESEND_PAUSE = Duration.ofSeconds(10);

    private final NodeReplication node;
    private final AtomicBoolean isReplacementDue = new AtomicBoolean();

    /// The copy of the present divergence. Volatile: written by [#runUpkeep].
    private volatile @Nullable Path copy;

    /// The copy of [#keepIfLost], until it has an event.
    private final AtomicReference<@Nullable Path> unannounced = new AtomicReference<>();

    /// The log index of that copy. Volatile: each attempt to install has a thread of its own.
    private volatile long keptIndex = -1;

    private @Nullable Event unrecorded;
    private Deadline nextSend = Deadline.now();

    DivergedState(NodeReplication node) {
        this.node = node;
    }

    /// Asks for the state to be replaced, because its digest differs. Any thread.
    void requestReplacement() {
        isReplacementDue.set(true);
    }

    /// Keeps a copy if the leader's checkpoint lacks commits of this member. An exception keeps the
    /// checkpoint from being installed. A node that pulls its entries goes by timelines instead.
    void keepIfLost(Store checkpoint) throws IOException {
        var own = node.machine.store();
        long index = own.position().index();
        if (copy == null
                && index != keptIndex
                && !(node.log instanceof PulledLog)
                && HistoryComparison.haveParted(own, checkpoint)) {
            unannounced.set(saveCopy());
            keptIndex = index;
        }
    }

    void runUpkeep() throws IOException, InterruptedException {
        var kept = unannounced.getAndSet(null);
        if (kept != null) {
            announce("had commits that the majority has lost" + keptIn(kept));
        }
        if (node.gateway.isDiverged()) {
            stopLeading();
            if (copy == null) {
                copy = saveCopy();
                announce(describe());
            }
            if (isReplacementDue.getAndSet(false)) {
                node.log.replaceState();
            }
        } else {
            copy = null;
            isReplacementDue.set(false);
        }
        recordEvent();
    }

    /// Hands over first, because this member serves nobody while it writes the copy.
    private void stopLeading() throws InterruptedException {
        try {
            if (node.log.status().isLeader()) {
                node.log.transferLeadership(null, TRANSFER_TIMEOUT);
            }
        } catch (LogOperationException e) {
            LOG.warn("leadership was not handed over: {}", e.getMessage());
        }
    }

    private Path saveCopy() throws IOException {
        var images =
                new ForkImages(node.config.directory(), node.identity.group(), node.machine::store);
        return images.saveCopy(node.config.raft().diskReserveBytes());
    }

    private void announce(String detail) {
        LOG.error("this member {}", detail);
        unrecorded = EventLog.diverged(node.gateway, detail);
    }

    private void recordEvent() {
        var event = unrecorded;
        if (event == null || EventLog.all(node.gateway).contains(event)) {
            unrecorded = null;
            return;
        }
        var leader = node.gateway.status().leader();
        if (leader != null && nextSend.hasPassed()) {
            node.gateway
                    .membership()
                    .find(leader)
                    .flatMap(node::probe)
                    .ifPresent(probe -> {
                        nextSend = Deadline.in(RESEND_PAUSE);
                        EventLog.sendDiverged(node.gateway, event, probe.position().revision());
                    });
        }
    }

    /// Returns the warnings for `ha.health`. Any thread.
    List<String> warnings() {
        return node.gateway.isDiverged() ? List.of(describe()) : List.of();
    }

    private String describe() {
        var kept = copy;
        var problem =
                node.log.isContradicted()
                        ? "has commits that the majority has lost, and cannot follow until it is"
                                + " replaced"
                        : "has other data than the majority";
        return kept == null
                ? problem + ": it keeps its data until it has written a copy"
                : problem + keptIn(kept);
    }

    private static String keptIn(Path file) {
        return ": its data are kept in " + file + ", which mainstay restore opens";
    }
}
