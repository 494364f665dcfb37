package dev.mainstay.server;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.site.ForkImages;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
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

    private @Nullable Event unrecorded;
    private Deadline nextSend = Deadline.now();

    DivergedState(NodeReplication node) {
        this.node = node;
    }

    /// Asks for the state to be replaced, because its digest differs. Any thread.
    void requestReplacement() {
        isReplacementDue.set(true);
    }

    void runUpkeep() throws IOException, InterruptedException {
        if (node.gateway.isDiverged()) {
            stopLeading();
            if (copy == null) {
                keepCopy();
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

    private void keepCopy() throws IOException {
        var images =
                new ForkImages(node.config.directory(), node.identity.group(), node.machine::store);
        copy = images.saveCopy(node.config.raft().diskReserveBytes());
        var detail = describe();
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
                : problem + ": its data are kept in " + kept + ", which mainstay restore opens";
    }
}
