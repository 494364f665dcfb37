package dev.mainstay.server.site;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.admin.TextCalls;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.site.SuccessorNotice.Question;
import dev.mainstay.server.site.SuccessorSearch.Claim;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a node whose cluster a restore or a recovery has replaced, so that old nodes that return
/// do not elect a second leader. The node keeps its data, which may have commits that the new
/// cluster lacks. Thread-safe.
///
/// A cluster is replaced if a [SuccessorSearch] finds a claim, with two exceptions that `ha.health`
/// reports: the claim lacks a required [ClusterSecret], or comes from one of the [SparedCopies].
public final class SuccessorWatch {

    private static final Logger LOG = LoggerFactory.getLogger(SuccessorWatch.class);

    /// Names the successor, so that the node stays down while the successor is unreachable.
    private static final String MARKER = "superseded";

    private static final String SPARES = "SparesCopy";
    private static final String WATCHES = "WatchesSuccessors";

    /// How long a starting node waits for silent addresses before it relies on a fellow member.
    private static final Duration START_WAIT = Duration.ofMillis(500);

    /// How long a search stays current. Two searches of an address that is silent take less.
    private static final Duration CURRENT = Duration.ofSeconds(20);

    /// How long a restored cluster counts as just begun. Every node that reaches it asks sooner.
    private static final Duration BEGINNING = Duration.ofSeconds(30);

    private static final Duration MAJORITY_WAIT = Duration.ofSeconds(3);

    /// How long a running node that has found a successor may go on while it asks the voters.
    private static final Duration VOTER_WAIT = Duration.ofSeconds(5);

    /// A starting node takes no writes and its first call is slow, so it waits longer.
    private static final Duration VOTER_WAIT_AT_START = Duration.ofSeconds(30);

    private final SiteNode node;
    private final SuccessorSearch search;
    private final ClusterSecret secret;
    private final SparedCopies spared = new SparedCopies(System::nanoTime, this::hasMajority);
    private final boolean createsCluster;
    private final long startedNanos = System.nanoTime();

    /// Until when the last search without a successor is current. Volatile: written by [#check].
    private volatile Deadline searched = Deadline.now();

    /// Volatile: written by [#check].
    private volatile List<String> problems = List.of();

    /// @param createsCluster whether this is the first start of one of a cluster's first members
    public SuccessorWatch(SiteNode node, boolean createsCluster) {
        this.node = node;
        this.createsCluster = createsCluster;
        search = new SuccessorSearch(node);
        secret = new ClusterSecret(node);
    }

    /// Returns the text of this node's own notice. Does not block.
    public String notice(String nonce) {
        var epochs = search.epochs.get();
        long ranMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos);
        long ageMillis =
                createsCluster && ranMillis < BEGINNING.toMillis()
                        ? Math.max(ranMillis, System.currentTimeMillis() - epochs.restoreRank())
                        : SuccessorNotice.ESTABLISHED;
        var question = new Question(search.ownAddress, nonce);
        return SuccessorNotice.of(epochs, secret.text(), node.self.toString(), ageMillis, question)
                .text();
    }

    /// Returns the methods of [SiteNode#PEERS] by which a fellow member uses this node's evidence.
    Map<String, TextCalls.Handler> methods() {
        return Map.of(
                WATCHES,
                _ -> answer(!searched.hasPassed()),
                SPARES,
                request ->
                        answer(
                                spared.spares(
                                        Long.parseLong(request.getOrDefault("founded", "")),
                                        Long.parseLong(request.getOrDefault("age", "")))));
    }

    private static Map<String, String> answer(boolean isYes) {
        return Map.of("answer", Boolean.toString(isYes));
    }

    /// Returns the claims for which this node has not stopped, for `ha.health`. Does not block.
    public List<String> problems() {
        return problems;
    }

    /// Notes whether the cluster has a leader. Called twice a second; does not block.
    public void noteLeader() {
        if (node.gateway.status().leader() != null) {
            spared.noteLeader();
        }
    }

    /// Fails if an earlier run has found a successor.
    public static void checkMarker(Path directory) throws IOException, CannotStartException {
        var marker = directory.resolve(MARKER);
        if (Files.exists(marker)) {
            throw new CannotStartException(refusal(Files.readString(marker), directory));
        }
    }

    private static String refusal(String successor, Path directory) {
        return "this node's cluster was replaced by mainstay restore or recover at %s. To join the new cluster, empty %s; keep a copy if you need the commits that the new cluster lacks. To go on with the old cluster instead, stop the new one, delete %s, and start this node again"
                .formatted(successor, directory, directory.resolve(MARKER));
    }

    /// Asks once before the node's ports open, so that an old node that returns takes no write.
    public void checkAtStart() throws CannotStartException {
        var ignored = new ConcurrentSkipListSet<String>();
        var successor = find(() -> searchAtStart(ignored), otherVoters(), VOTER_WAIT_AT_START);
        if (successor != null) {
            throw new CannotStartException(retire(successor));
        }
    }

    /// Does not wait for an address that stays silent if a running voter has lately searched in
    /// vain. That voter has waited as long as this node would.
    private Optional<Claim> searchAtStart(Set<String> ignored) {
        var found = search.start(List.of(), claim -> counts(claim, ignored));
        if (!Deadline.in(START_WAIT).awaitUninterruptibly(Duration.ofMillis(5), found::isDone)) {
            var _ =
                    askVoters(otherVoters(), WATCHES, Map.of(), VOTER_WAIT)
                            .thenAccept(voter ->
                                    voter.ifPresent(_ -> found.complete(Optional.empty())));
        }
        return found.join();
    }

    /// Asks again, because the node may reach its successor only later. A replica that hears from a
    /// leader leaves that to the voters.
    public void check() {
        secret.runUpkeep();
        var members = node.gateway.membership();
        if (members.isReplica(node.self) && node.gateway.status().leader() != null) {
            problems = List.of();
            return;
        }
        var current = Deadline.in(CURRENT);
        var fellows = fellows(members);
        var ignored = new ConcurrentSkipListSet<String>();
        var successor =
                find(
                        () -> search.start(fellows, claim -> counts(claim, ignored)).join(),
                        otherVoters().stream().filter(fellows::contains).toList(),
                        VOTER_WAIT);
        if (successor != null) {
            // An orderly stop would let the node acknowledge further writes.
            Halt.now(retire(successor));
        }
        searched = current;
        var found = List.copyOf(ignored);
        found.stream().filter(text -> !problems.contains(text)).forEach(LOG::warn);
        problems = found;
    }

    /// Returns the addresses at which members and standbys of this cluster answer. The node has
    /// just heard from most of them, and asks the others on its open connections. So a healthy
    /// cluster asks for no notice.
    private Set<String> fellows(Membership members) {
        var fellows = new HashSet<String>();
        var unheard = new ArrayList<String>();
        for (var member : members.without(node.self::equals).members()) {
            boolean isHeard = node.gateway.conditions().isServing(member.id());
            (isHeard ? fellows : unheard).add(member.grpcAddress());
        }
        for (var address : search.standbys()) {
            (node.rotation.isStreaming(address) ? fellows : unheard).add(address);
        }
        node.probe(unheard)
                .forEach((address, probe) -> {
                    if (probe.isStandby() || members.find(probe.state().id()).isPresent()) {
                        fellows.add(address);
                    }
                });
        return fellows;
    }

    /// Returns the address of a successor that none of `voters` spares; null if there is none.
    private @Nullable String find(
            Supplier<Optional<Claim>> claims, Collection<String> voters, Duration timeout) {
        for (var claim = claims.get(); claim.isPresent(); claim = claims.get()) {
            var notice = claim.get().notice();
            var copy =
                    Map.of(
                            "founded", Long.toString(notice.rank()),
                            "age", Long.toString(notice.ageMillis()));
            if (notice.isReplacement()
                    || askVoters(voters, SPARES, copy, timeout).join().isEmpty()) {
                return claim.get().address();
            }
            spared.add(notice.rank());
        }
        return null;
    }

    /// Returns whether a claim is a reason to stop, and otherwise describes it in `ignored`.
    private boolean counts(Claim claim, Set<String> ignored) {
        var notice = claim.notice();
        if (secret.isRequired() && !notice.isSignedWith(secret.text(), claim.question())) {
            ignored.add(
                    "the node at %s claims without proof to have replaced this cluster, as one that was restored from a backup of release 0.3 or older does: stop one of the two clusters"
                            .formatted(claim.address()));
            return false;
        }
        if (!notice.isReplacement() && spared.spares(notice.rank(), notice.ageMillis())) {
            ignored.add(
                    "a restored copy of this cluster runs at %s, where clients may take it for a member: stop one of the two clusters"
                            .formatted(claim.address()));
            return false;
        }
        return true;
    }

    private boolean hasMajority() {
        var ready = new CompletableFuture<Boolean>();
        node.gateway.whenStrict(
                Deadline.in(MAJORITY_WAIT),
                readiness -> ready.complete(readiness instanceof Readiness.Ready));
        return ready.completeOnTimeout(false, MAJORITY_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private List<String> otherVoters() {
        var others = node.gateway.membership().without(node.self::equals);
        return others.voters().stream().map(Member::grpcAddress).toList();
    }

    /// Begins to call one of the [#methods]. The result is the first voter that says yes.
    private CompletableFuture<Optional<String>> askVoters(
            Collection<String> voters,
            String method,
            Map<String, String> arguments,
            Duration timeout) {
        return SuccessorSearch.firstAnswer(
                voters.stream(),
                timeout,
                voter -> {
                    try {
                        var reply = node.call(voter, method, arguments, timeout);
                        return Optional.of(voter).filter(_ -> reply.equals(answer(true)));
                    } catch (LogOperationException e) {
                        LOG.info(
                                "a voter does not say what it knows of successors: {}",
                                e.getMessage());
                        return Optional.empty();
                    }
                });
    }

    /// Records the successor if the disk allows it, and returns why the node must end.
    private String retire(String successor) {
        var directory = node.config.directory();
        try {
            DurableFiles.replace(
                    directory.resolve(MARKER), successor.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("the next start must ask again: {}", e.toString());
        }
        return refusal(successor, directory);
    }
}
