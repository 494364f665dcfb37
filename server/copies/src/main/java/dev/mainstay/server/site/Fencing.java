package dev.mainstay.server.site;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.admin.AdminService;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.gateway.FormatGate;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.gateway.SettingWrites;
import dev.mainstay.server.gateway.StandbyAddresses;
import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Feature;
import dev.mainstay.statemachine.apply.Fence;
import dev.mainstay.statemachine.command.Command.Fork;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets and lifts the fence of a primary, and keeps the list of its standbys. Thread-safe.
final class Fencing {

    private static final Logger LOG = LoggerFactory.getLogger(Fencing.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final byte[] ABSENT = {};
    private static final byte[] YES = {'1'};

    /// Long enough for a session that was admitted to hand its commit to the log.
    private static final long ADMITTED_MILLIS = 100;

    private final SiteNode node;
    private final GroupGateway gateway;
    private final SettingWrites settings;
    private final StandbyAddresses standbys;

    Fencing(SiteNode node) {
        this.node = node;
        gateway = node.gateway;
        settings = new SettingWrites(gateway, TIMEOUT);
        standbys = new StandbyAddresses(node.cluster);
    }

    /// Records the addresses of a standby cluster in the background. The standby repeats them.
    void register(List<String> site) {
        if (!gateway.isReadOnly()) {
            for (var address : unknown(site)) {
                var put =
                        new PutSetting(
                                gateway.newId(),
                                gateway.since(),
                                standbys.setting(address),
                                YES,
                                null);
                gateway.write(put, Deadline.in(TIMEOUT), _ -> {});
            }
        }
    }

    private List<String> unknown(List<String> site) {
        var known = node.standbys();
        return site.stream()
                .filter(AdminService::isAddress)
                .filter(address -> !known.contains(address))
                .toList();
    }

    void forget(String address) throws LogOperationException, InterruptedException {
        if (!node.standbys().contains(address)) {
            throw SiteNode.refusal("no standby has the address " + address);
        }
        settings.put(standbys.setting(address), null);
    }

    /// Fences this cluster for a switchover to `site`. Runs on the leader, which stops taking
    /// writes first: an asynchronous commit is acknowledged when it is appended, and must precede
    /// the fence.
    synchronized void fenceFor(WriteFence.Value fence, List<String> site)
            throws LogOperationException, InterruptedException {
        if (gateway.fence().stored().equals(fence)) {
            return;
        }
        if (gateway.leadingTerm() == 0) {
            throw SiteNode.refusal("this node does not lead a primary that takes writes");
        }
        for (var address : unknown(site)) {
            settings.put(standbys.setting(address), YES);
        }
        LOG.info("stops taking writes: the standby at {} takes over", fence.target());
        gateway.fence().setClosing(true);
        try {
            Thread.sleep(ADMITTED_MILLIS);
            settings.put(Fence.SETTING, fence.bytes(), ABSENT);
        } finally {
            gateway.fence().setClosing(false);
        }
    }

    /// Fails unless the fence of an earlier attempt still stands. A lifted fence is never set
    /// again: its id stands for one state, and a standby that lags may still have that state.
    void confirm(WriteFence.Value fence) throws LogOperationException, IOException {
        var own = node.probeSelf();
        if (own.fence() != fence.id() || !own.state().isLive()) {
            throw SiteNode.refusal("the fence of the earlier attempt may have been lifted");
        }
    }

    /// Fences this cluster because another site has been promoted. This node refuses writes at
    /// once, and the others as soon as a majority has stored the fence.
    void supersede() throws InterruptedException {
        try {
            if (gateway.fence().stored().id() == 0) {
                gateway.fence().setSuperseded(true);
                settings.put(Fence.SETTING, WriteFence.Value.to("").bytes(), ABSENT);
            }
        } catch (LogOperationException e) {
            LOG.debug("the fence is stored later, or another member was faster", e);
        }
        gateway.fence().setSuperseded(gateway.fence().stored().id() == 0);
    }

    /// Lifts a fence, unless a standby has been promoted or is being promoted.
    ///
    /// @param isForced whether standbys that do not answer count as not promoted
    /// @param reclaims whether to take the database back from a cluster that has claimed it
    synchronized void lift(WriteFence.Value fence, boolean isForced, boolean reclaims)
            throws LogOperationException, InterruptedException {
        var addresses = node.standbys();
        var answers = node.probeTwice(addresses);
        var own = Epochs.of(gateway.store());
        for (var address : addresses) {
            var answer = answers.get(address);
            if (answer == null && !isForced) {
                throw SiteNode.refusal(
                        "the standby node at %s does not answer, and may have been promoted. If it was not, add --force"
                                .formatted(address));
            }
            if (answer != null && (answer.isPaused() || SiteWatch.supersedes(answer, own))) {
                throw SiteNode.refusal(
                        "the site of %s takes over. To become its standby: mainstay site follow %s"
                                .formatted(address, address));
            }
        }
        if (gateway.fence().stored().id() == 0 && !gateway.isFenced()) {
            // The fence may still be on its way to this node. A write shows whether it is.
            settings.put(standbys.setting(""), null);
            return;
        }
        boolean hasReclaimed = checkClaims(reclaims, reclaims || !fence.target().isEmpty());
        boolean hadSuccessor = hasReclaimed || fence.target().isEmpty();
        gateway.fence().setSuperseded(false);
        if (hadSuccessor && new FormatGate(gateway).allows(Feature.FORK_GAPS)) {
            // The successor's commits are lost, and clients may hold their positions.
            var expected = fence.id() == 0 ? null : fence.bytes();
            long now = gateway.clock().micros();
            settings.write(new Fork(gateway.newId(), gateway.since(), now, expected));
        } else if (fence.id() != 0) {
            settings.put(Fence.SETTING, null, fence.bytes());
        }
        LOG.info("takes writes again");
    }

    /// Fails unless the archive lets this cluster write. Returns whether the cluster has taken the
    /// database back from a successor.
    ///
    /// @param mayBeDown whether an archive that cannot be read counts as one without a successor
    private boolean checkClaims(boolean reclaims, boolean mayBeDown) throws LogOperationException {
        var call =
                node.callClaims(claims -> {
                    claims.requireNoSuccessor();
                    return claims.requireTimelines();
                });
        try {
            if (call != null) {
                var _ = call.await(EpochClaims.TIMEOUT);
            }
        } catch (EpochClaims.TakenException e) {
            if (!reclaims) {
                throw SiteNode.refusal(EpochWatch.withWayBack(e.withAdvice()));
            }
            reclaim();
            return true;
        } catch (IOException e) {
            if (!mayBeDown) {
                throw SiteNode.refusal(
                        "another cluster may have claimed the database (%s). If none has, add --force"
                                .formatted(e.getMessage()));
            }
        }
        return false;
    }

    /// Claims an epoch above the successor's. Without the claim, the cluster would take writes only
    /// until [EpochWatch] fences it again.
    private void reclaim() throws LogOperationException {
        var call =
                node.callClaims(claims -> {
                    var own = claims.own();
                    var wanted =
                            new EpochClaim(
                                    own.number() + 1,
                                    Epoch.Cause.RESUMPTION,
                                    own.holder(),
                                    0,
                                    node.cluster,
                                    node.address());
                    return claims.claimNext(wanted, EpochClaims.YieldTo.NOBODY);
                });
        try {
            if (call != null) {
                var _ = call.await(EpochClaims.TIMEOUT);
            }
        } catch (IOException e) {
            throw SiteNode.refusal(
                    "the cluster stays fenced, because it cannot write its claim to the archive: "
                            + e.getMessage());
        }
    }
}
