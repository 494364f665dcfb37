package dev.mainstay.server.site;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.MembershipText;
import dev.mainstay.server.admin.AdminService;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.PrimaryPosition;
import dev.mainstay.server.gateway.CascadingReplicas;
import dev.mainstay.server.gateway.GroupGateway;
import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.mvcc.Position;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// The gRPC calls about sites: those of operators, which `mainstay site` makes, and those between
/// the nodes. Each call has a virtual thread.
public final class SiteService {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
    private static final Map<String, String> DONE = Map.of();

    private final SiteNode node;
    private final GroupGateway gateway;
    private final Fencing fencing;

    public SiteService(SiteNode node) {
        this.node = node;
        gateway = node.gateway;
        fencing = new Fencing(node);
    }

    public List<ServerServiceDefinition> definitions(SuccessorWatch successors) {
        Map<String, TextCalls.Handler> operators =
                Map.of(
                        "Announce",
                        this::announce,
                        "Status",
                        _ -> status(),
                        "Promote",
                        this::promote,
                        "Switchover",
                        _ -> switchOver(),
                        "Follow",
                        this::follow,
                        "Resume",
                        this::resume,
                        "Forget",
                        this::forget);
        var peers =
                new HashMap<>(
                        Map.of(
                                "Pause",
                                ofPeer(this::pause),
                                "Promote",
                                ofPeer(this::appendPromotion),
                                "Point",
                                ofPeer(this::point),
                                "Fence",
                                ofPeer(this::fence),
                                "Unfence",
                                ofPeer(this::unfence)));
        successors.methods().forEach((name, handler) -> peers.put(name, ofPeer(handler)));
        return List.of(
                TextCalls.SITES.definition(operators, gateway.eventLoop()),
                SiteNode.PEERS.definition(peers, gateway.eventLoop()));
    }

    /// See [Fencing#register].
    public void registerStandby(List<String> addresses) {
        fencing.register(addresses);
    }

    private TextCalls.Handler ofPeer(TextCalls.Handler handler) {
        return request -> {
            if (!text(request, "cluster").equals(Long.toString(node.cluster))) {
                throw SiteNode.refusal("this node belongs to another cluster");
            }
            return handler.run(request);
        };
    }

    private static String text(Map<String, String> request, String name) {
        return request.getOrDefault(name, "");
    }

    private static boolean isForced(Map<String, String> request) {
        return text(request, "force").equals("true");
    }

    /// Announces a replica, and returns its number.
    private Map<String, String> announce(Map<String, String> request)
            throws LogOperationException, InterruptedException {
        var address = text(request, "address");
        var upstream = text(request, "upstream");
        if (!AdminService.isAddress(address)) {
            throw SiteNode.refusal("not host:port: " + address);
        }
        var urls = List.of("http://" + address);
        var members = gateway.members();
        var announced =
                upstream.isEmpty()
                        ? members.announce(urls, true)
                        : members.announceCascading(urls, upstream);
        return Map.of("number", Long.toString(announced.number()));
    }

    static Map<String, String> describe(Position own, PrimaryPosition primary) {
        return Map.of(
                "lsn",
                Long.toString(own.lsn()),
                "micros",
                Long.toString(own.micros()),
                "primary_lsn",
                Long.toString(primary.lsn()),
                "primary_micros",
                Long.toString(primary.micros()));
    }

    private Map<String, String> status() throws IOException {
        var own = node.probeSelf();
        var status = new HashMap<>(describe(own.position(), own.primary()));
        var role = gateway.isFenced() ? "fenced" : "primary";
        status.put("role", own.isStandby() ? "standby" : role);
        status.put("timeline", Integer.toString(own.state().epochs().timeline()));
        status.put(
                "is_live",
                Boolean.toString(
                        own.state().isLive() && !gateway.isStarting() && !node.isChanging()));
        status.put("epoch", Long.toString(own.epoch()));
        status.put("database", HexFormat.of().toHexDigits(own.database()));
        var pulled = node.pulled;
        status.put(
                "archive_warning",
                pulled == null ? "" : String.join("; ", pulled.archiveWarnings()));
        status.put("is_copying", Boolean.toString(own.isCopying()));
        status.put("diverged", node.images().newestDiverged().map(Path::toString).orElse(""));
        var following = own.following();
        status.put("sources", following == null ? "" : String.join(",", following.sources()));
        status.put("standbys", own.isStandby() ? "" : String.join(",", node.standbys()));
        return status;
    }

    /// Fails unless this cluster is a primary, which a repeated promotion finds.
    private Map<String, String> requirePromoted() throws LogOperationException {
        if (gateway.isFenced()) {
            throw SiteNode.refusal(
                    "this is a fenced primary, not a standby. After a takeover, ha.health says how"
                            + " to go on. After a failed switchover: mainstay site resume");
        }
        return DONE;
    }

    private Map<String, String> promote(Map<String, String> request)
            throws LogOperationException, IOException, InterruptedException {
        if (!gateway.isStandbyCluster()) {
            return requirePromoted();
        }
        var promotion = new Promotion(node);
        promotion.survey();
        if (promotion.isUnderWay()) {
            return DONE;
        }
        var following = node.standbyLog().file().get();
        if (!following.followsArchive() && promotion.isPrimaryAlive() && !isForced(request)) {
            throw SiteNode.refusal(
                    "the primary is alive: mainstay site switchover loses nothing. To promote"
                            + " anyway, add --force");
        }
        var successor = promotion.findSuccessor();
        if (successor != null && !isForced(request)) {
            throw SiteNode.refusal(
                    "another standby has been promoted. To follow it: mainstay site follow %s. To promote anyway, add --force"
                            .formatted(successor));
        }
        if (!following.followsArchive() && !isForced(request)) {
            requireNotRestored(following);
        }
        return following.followsArchive()
                ? new ArchiveTakeover(node, promotion, following, isForced(request)).run()
                : promotion.commit(promotion.prepare(), false, isForced(request));
    }

    /// Fails if the primary goes on as a new cluster, which a standby takes for a lost primary.
    private void requireNotRestored(Following following) throws LogOperationException {
        var addresses = new HashSet<>(following.sources());
        addresses.addAll(SiteNode.addresses(following.primary()));
        var successor = new SuccessorSearch(node).findAt(addresses);
        if (successor.isPresent()) {
            throw SiteNode.refusal(
                    "the primary was restored or recovered, and runs at %s: create the standby again. To promote anyway, add --force"
                            .formatted(successor.get()));
        }
    }

    private Map<String, String> switchOver()
            throws LogOperationException, IOException, InterruptedException {
        if (gateway.isStandbyCluster()) {
            return new SiteSwitchover(node).run();
        }
        if (Epochs.of(gateway.store()).timelineId() == 0) {
            throw SiteNode.refusal(
                    "this is the primary: run the command at the standby that is to take over");
        }
        return requirePromoted();
    }

    /// Makes this cluster a standby of another, whatever it is now.
    private Map<String, String> follow(Map<String, String> request)
            throws LogOperationException, IOException, InterruptedException {
        var sources =
                checkSources(List.of(text(request, "sources").split(",", -1)), isForced(request));
        if (gateway.isStandbyCluster()) {
            // A node must have left the old primary before the nodes that follow it are told.
            var nodes =
                    gateway.membership().members().stream()
                            .sorted(Comparator.comparing(m -> m.id().toString()))
                            .toList();
            for (var member : nodes) {
                try {
                    var _ =
                            node.call(
                                    member.grpcAddress(),
                                    "Point",
                                    Map.of(
                                            "sources",
                                            String.join(",", sources),
                                            "force",
                                            text(request, "force")),
                                    CALL_TIMEOUT);
                } catch (LogOperationException _) {
                    // The node learns of the primary from the others when it is back.
                }
            }
        } else {
            fencing.supersede();
            node.demote(standby -> standby.pointedAt(sources));
        }
        return DONE;
    }

    /// Returns the sources to store. Refuses a primary that this node cannot follow, and without
    /// force one for which it would give up a history that is not older.
    private List<String> checkSources(List<String> sources, boolean isForced)
            throws LogOperationException, IOException {
        var own = node.probeSelf();
        if (ArchiveSource.isArchive(sources.getFirst())) {
            var archive = ArchiveSource.parse(sources.getFirst()).resolve(node.config.archive());
            if (archive.cluster() != node.cluster) {
                throw SiteNode.refusal("the archive is that of another cluster");
            }
            if (!isForced && !gateway.isReadOnly()) {
                throw SiteNode.refusal(
                        "this cluster takes writes. To replace its data by the archive's, add"
                                + " --force");
            }
            return List.of(archive.source());
        }
        if (!sources.stream().allMatch(AdminService::isAddress)) {
            throw SiteNode.refusal("not host:port: " + String.join(",", sources));
        }
        var primary =
                node.probeTwice(sources).values().stream()
                        .findFirst()
                        .orElseThrow(() ->
                                SiteNode.refusal(
                                        "no node of this database answers at "
                                                + String.join(",", sources)
                                                + ". Name a gRPC port, such as 7401"));
        if (primary.isStandby()
                || primary.fence() != 0
                || gateway.membership().find(primary.state().id()).isPresent()) {
            throw SiteNode.refusal(
                    String.join(",", sources)
                            + " is no primary of another site. Run the command at the site that is"
                            + " to become the standby");
        }
        var theirs = primary.state().epochs();
        boolean isSafe =
                SiteWatch.supersedes(primary, own.state().epochs())
                        || (own.isStandby() && theirs.hasTimelineOf(own.state().epochs()));
        if (!isSafe && !isForced) {
            throw SiteNode.refusal(
                    "that cluster has not taken over from this one. To replace this cluster's data"
                            + " by its data, add --force");
        }
        return sources;
    }

    private Map<String, String> resume(Map<String, String> request)
            throws LogOperationException, InterruptedException {
        if (gateway.isStandbyCluster()) {
            throw SiteNode.refusal("this is a standby cluster: see mainstay site promote");
        }
        if (gateway.isFenced()) {
            fencing.lift(gateway.fence().stored(), isForced(request), isForced(request));
        }
        return DONE;
    }

    private Map<String, String> forget(Map<String, String> request)
            throws LogOperationException, InterruptedException {
        fencing.forget(text(request, "address"));
        return DONE;
    }

    private Map<String, String> pause(Map<String, String> request)
            throws LogOperationException, InterruptedException {
        node.standbyLog().pause(Duration.ofMillis(Long.parseLong(text(request, "millis"))));
        return DONE;
    }

    private Map<String, String> appendPromotion(Map<String, String> request)
            throws LogOperationException, IOException {
        var founders = MembershipText.parse(text(request, "founders"));
        if (founders.find(node.self).isEmpty()) {
            throw SiteNode.refusal("this node belongs to another site");
        }
        var replicas = new CascadingReplicas(node.cluster, gateway::store);
        var log = node.standbyLog();
        if (log.isPromoted()) {
            return DONE;
        }
        boolean isLossless = text(request, "is_lossless").equals("true");
        var made =
                PromotionClaim.make(
                        node,
                        founders,
                        Long.parseLong(text(request, "term")),
                        Long.parseLong(request.getOrDefault("rival_epoch", "0")),
                        isLossless,
                        isForced(request));
        var entry =
                new PromotionEntry(
                        node.cluster,
                        founders,
                        made.claim(),
                        made.isStored(),
                        isLossless,
                        replicas);
        log.promote(state -> entry.after(state, gateway.clock().micros()));
        return Map.of("unclaimed", made.failure());
    }

    private Map<String, String> point(Map<String, String> request)
            throws LogOperationException, IOException {
        var sources = List.of(text(request, "sources").split(",", -1));
        node.standbyLog()
                .file()
                .update(own ->
                        own.sources().equals(sources) && own.followsArchive() && !isForced(request)
                                ? own
                                : own.pointedAt(sources));
        return DONE;
    }

    private static WriteFence.Value fenceOf(Map<String, String> request)
            throws LogOperationException {
        var fence =
                new WriteFence.Value(Long.parseLong(text(request, "id")), text(request, "target"));
        if (fence.id() == 0 || !AdminService.isAddress(fence.target())) {
            throw SiteNode.refusal("not a fence: " + fence);
        }
        return fence;
    }

    private Map<String, String> fence(Map<String, String> request)
            throws LogOperationException, IOException, InterruptedException {
        if (text(request, "is_repeated").equals("true")) {
            fencing.confirm(fenceOf(request));
            return DONE;
        }
        fencing.fenceFor(fenceOf(request), List.of(text(request, "site").split(",", -1)));
        return DONE;
    }

    /// Undoes a switchover whose coordinator has promoted nothing.
    private Map<String, String> unfence(Map<String, String> request)
            throws LogOperationException, InterruptedException {
        fencing.lift(fenceOf(request), true, false);
        return DONE;
    }
}
