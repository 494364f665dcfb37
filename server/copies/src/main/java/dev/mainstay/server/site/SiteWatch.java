package dev.mainstay.server.site;

import com.google.common.collect.Maps;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Notices that this node's site has changed sides, and makes the node follow suit. One thread
/// calls [#check] several times a second. On a cluster without a standby it asks nobody while there
/// is a leader.
///
/// - A standby node that has applied its site's promotion becomes a member of the new group.
/// - A primary asks its standbys ([StandbyRotation]). If one has a higher epoch, the primary fences
///   itself. If that epoch began under the primary's own fence, nothing was lost, and the primary
///   becomes a standby.
/// - A member without a leader asks its fellow members, because it may have missed such a change.
///
/// The node acts only on answers to its own calls, which go to addresses in its replicated state.
/// With TLS those answers come from a holder of a node's certificate for that address.
public final class SiteWatch {

    private static final Logger LOG = LoggerFactory.getLogger(SiteWatch.class);
    private static final long ASK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// How long a promoted node waits for its fellows to pull the promotion, before it restarts.
    private static final Duration HAND_OVER = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 50;

    private final SiteNode node;
    private final GroupGateway gateway;
    private final Fencing fencing;
    private final StandbyProbes<Probe> probes;
    private final SettingCache<List<String>> standbys;
    private final SettingCache<Epochs> epochs;
    private long askedNanos = System.nanoTime();
    private long ledNanos = askedNanos;

    /// The standbys that the durable state is known to name.
    private List<String> flushedStandbys;

    /// Volatile: written by [#check].
    private volatile List<String> reasons = List.of();

    public SiteWatch(SiteNode node) {
        this.node = node;
        gateway = node.gateway;
        fencing = new Fencing(node);
        probes = new StandbyProbes<>(node::startProbe);
        standbys = new SettingCache<>(gateway::store, _ -> node.standbys());
        epochs = new SettingCache<>(gateway::store, Epochs::of);
        flushedStandbys = standbys.get();
    }

    /// Returns whether a node's answer shows that its site has taken over from a history.
    static boolean supersedes(Probe other, Epochs own) {
        var following = other.following();
        var theirs = other.state().epochs();
        if (theirs.origin() != own.origin() || theirs.hasTimelineOf(own)) {
            return false;
        }
        assert !(theirs.outranks(own) && own.outranks(theirs)) : theirs + " and " + own;
        // The archive fences the rival of a claim's holder, so a rank must not fence the holder.
        int order =
                other.epoch() == own.number()
                        ? Boolean.compare(other.holdsClaim(), own.holdsClaim())
                        : Long.compare(other.epoch(), own.number());
        // The epochs say nothing of a trial, or of two rivals without a claim.
        boolean areOrdered = order != 0 && other.database() == own.databaseId(other.cluster());
        boolean isLater =
                areOrdered
                        ? order > 0
                        : theirs.isNewerThan(own)
                                || (!other.isStandby()
                                        && other.state().isLive()
                                        && theirs.outranks(own));
        // A site that is giving up its own history for this one's proves nothing.
        return isLater && other.fence() == 0 && (following == null || !following.isReplaceable());
    }

    /// Asks the standbys once before the node's ports open, so that an old primary that returns
    /// takes no write at all.
    public void checkAtStart() {
        if (!gateway.isStandbyCluster()
                && gateway.fence().stored().id() == 0
                && successor(true) != null) {
            gateway.fence().setSuperseded(true);
        }
    }

    /// Returns why the cluster is fenced and what to do, for `ha.health`. Does not block.
    public List<String> problems() {
        return gateway.isFenced() ? reasons : List.of();
    }

    /// Returns whether [#check] has anything to do. Does not block, and never runs beside it.
    public boolean isDue() {
        long now = System.nanoTime();
        if (gateway.status().leader() != null) {
            ledNanos = now;
        }
        if (gateway.isStandbyCluster()) {
            return node.pulled != null && node.pulled.isPromoted();
        }
        boolean hasToAsk = !standbys.get().isEmpty() || now - ledNanos > LEADERLESS_NANOS;
        return gateway.isFenced() || (hasToAsk && now - askedNanos >= ASK_NANOS);
    }

    public void check() throws InterruptedException {
        try {
            if (node.isChanging()) {
                return;
            }
            if (!gateway.isStandbyCluster()) {
                checkPrimary();
            } else if (node.pulled != null && node.pulled.isPromoted()) {
                joinPromotion();
            }
        } catch (IOException e) {
            LOG.warn("this node changes its role later: {}", e.toString());
        }
    }

    private void joinPromotion() throws IOException, InterruptedException {
        var own = node.probeSelf();
        var promoted = own.state().epochs();
        var deadline = Deadline.in(HAND_OVER);
        while (!deadline.hasPassed()
                && node.probe(SiteNode.addresses(own.founders())).values().stream()
                        .anyMatch(other ->
                                other.isStandby()
                                        && !other.state().epochs().hasTimelineOf(promoted))) {
            Thread.sleep(POLL_MILLIS);
        }
        // A voter's state must fit the group's first configuration. A later copy may lack changes
        // of it.
        boolean isAtStart =
                own.position().index()
                        == promoted.promotions().getLast().fork().index().value() + 1;
        node.change(
                RoleChange.promoted(
                        node.cluster,
                        node.self,
                        own.founders(),
                        promoted,
                        isAtStart || own.founders().isReplica(node.self)));
    }

    private void checkPrimary() throws IOException, InterruptedException {
        long now = System.nanoTime();
        boolean isFenced = gateway.isFenced();
        askedNanos = now;
        reasons = problems();
        if (!standbys.get().equals(flushedStandbys)) {
            // The next start must know whom to ask before it has replayed the log.
            flushedStandbys = standbys.get();
            var _ = gateway.store().flush();
        }
        if (isFenced || node.pulled == null) {
            checkStandbys();
        }
        if ((isFenced || now - ledNanos > LEADERLESS_NANOS) && !node.isChanging()) {
            checkFellows();
        }
    }

    /// @param waitsForAll whether this node takes no writes, and so can wait for silent nodes
    private @Nullable Probe successor(boolean waitsForAll) {
        if (waitsForAll) {
            probes.abandon();
        }
        var named = standbys.get();
        var asked = waitsForAll ? named : node.rotation.due(named);
        var answers =
                waitsForAll
                        ? node.probe(asked)
                        : Maps.filterKeys(probes.round(asked), named::contains);
        var own = epochs.get();
        node.rotation.note(
                asked, Maps.filterValues(answers, other -> isStreaming(other, own)).keySet());
        return answers.values().stream()
                .filter(other -> supersedes(other, own))
                .findFirst()
                .orElse(null);
    }

    private static boolean isStreaming(Probe other, Epochs own) {
        return other.isStandby()
                && other.state().isLive()
                && !other.isPaused()
                && other.state().epochs().hasTimelineOf(own);
    }

    private void checkStandbys() throws IOException, InterruptedException {
        var successor = successor(gateway.isFenced());
        var fence = gateway.fence().stored();
        if (successor == null) {
            if (gateway.fence().isSuperseded()) {
                fencing.supersede();
            }
            return;
        }
        var next = successor.state().epochs().after(epochs.get());
        if (next != null && fence.id() != 0 && next.fence() == fence.id()) {
            assert gateway.store().position().lsn() <= successor.position().lsn()
                    : "the state has changed under its fence: "
                            + gateway.store().position()
                            + ", "
                            + successor;
            LOG.info("the other site has taken over, with all writes of this one");
            node.demote(standby ->
                    Following.standby(SiteNode.addresses(successor.founders()), standby.site()));
            return;
        }
        fencing.supersede();
        if (reasons.isEmpty() && gateway.fence().stored().target().isEmpty()) {
            var primary =
                    successor.founders().members().isEmpty()
                            ? successor.state().primary()
                            : successor.founders();
            reasons =
                    List.of(
                            "a standby was promoted. To become its standby: mainstay site follow "
                                    + SiteNode.addresses(primary).getFirst());
            LOG.warn("takes no more writes: {}", reasons.getFirst());
        }
    }

    private void checkFellows() throws IOException {
        var own = epochs.get();
        var asStandby = SiteIds.demoted(node.self);
        for (var fellow :
                node.probe(SiteNode.addresses(gateway.membership().without(node.self::equals)))
                        .values()) {
            var theirs = fellow.following();
            if (theirs != null && theirs.site().find(asStandby).isPresent()) {
                node.change(
                        RoleChange.demoted(
                                node.cluster, node.self, theirs.pointedAt(theirs.sources())));
                return;
            }
            // This node has slept through a switch and the switch back, or its own promotion lost.
            for (var id : List.of(asStandby, SiteIds.promoted(node.self, own.timelineId()))) {
                var history = fellow.state().epochs();
                if (theirs == null
                        && fellow.state().isLive()
                        && !history.hasTimelineOf(own)
                        && fellow.founders().find(id).isPresent()) {
                    node.images().saveDiverged();
                    node.change(
                            RoleChange.promoted(
                                    node.cluster, id, fellow.founders(), history, false));
                    return;
                }
            }
        }
    }
}
