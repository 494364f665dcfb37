package dev.mainstay.server.site;

import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.admin.TextCalls;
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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stops a node whose cluster a restore or a recovery has replaced, so that old nodes that return
/// do not elect a second leader. The node keeps its data, which may have commits that the new
/// cluster lacks. Thread-safe.
///
/// A cluster is replaced if a [SuccessorSearch] finds a claim. A claim that lacks a required
/// [ClusterSecret] is only reported in `ha.health`.
public final class SuccessorWatch {

    private static final Logger LOG = LoggerFactory.getLogger(SuccessorWatch.class);

    /// Names the successor, so that the node stays down while the successor is unreachable.
    private static final String MARKER = "superseded";

    private static final String WATCHES = "WatchesSuccessors";

    /// How long a starting node waits for silent addresses before it relies on a fellow member.
    private static final Duration START_WAIT = Duration.ofMillis(500);

    /// How long a search stays current. Two searches of an address that is silent take less.
    private static final Duration CURRENT = Duration.ofSeconds(20);

    /// How long a starting node waits for a voter to say that it has searched.
    private static final Duration VOTER_WAIT = Duration.ofSeconds(5);

    private final SiteNode node;
    private final SuccessorSearch search;
    private final ClusterSecret secret;

    /// Until when the last search without a successor is current. Volatile: written by [#check].
    private volatile Deadline searched = Deadline.now();

    /// Volatile: written by [#check].
    private volatile List<String> problems = List.of();

    public SuccessorWatch(SiteNode node) {
        this.node = node;
        search = new SuccessorSearch(node);
        secret = new ClusterSecret(node);
    }

    /// Returns the text of this node's own notice. Does not block.
    public String notice(String nonce) {
        var question = new Question(search.ownAddress, nonce);
        return SuccessorNotice.of(
                        search.epochs.get(), secret.text(), node.self.toString(), question)
                .text();
    }

    /// Returns the method of [SiteNode#PEERS] by which a fellow member uses this node's search.
    Map<String, TextCalls.Handler> methods() {
        return Map.of(WATCHES, _ -> answer(!searched.hasPassed()));
    }

    private static Map<String, String> answer(boolean isYes) {
        return Map.of("answer", Boolean.toString(isYes));
    }

    /// Returns the claims for which this node has not stopped, for `ha.health`. Does not block.
    public List<String> problems() {
        return problems;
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
        var successor = searchAtStart(ignored);
        if (successor.isPresent()) {
            throw new CannotStartException(retire(successor.get().address()));
        }
    }

    /// Does not wait for an address that stays silent if a running voter has lately searched in
    /// vain. That voter has waited as long as this node would.
    private Optional<Claim> searchAtStart(Set<String> ignored) {
        var found = search.start(List.of(), claim -> counts(claim, ignored));
        if (!Deadline.in(START_WAIT).awaitUninterruptibly(Duration.ofMillis(5), found::isDone)) {
            var _ =
                    findSearchingVoter()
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
        // An orderly stop would let the node acknowledge further writes.
        search.start(fellows, claim -> counts(claim, ignored))
                .join()
                .ifPresent(successor -> Halt.now(retire(successor.address())));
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

    /// Returns whether a claim is a reason to stop, and otherwise describes it in `ignored`.
    private boolean counts(Claim claim, Set<String> ignored) {
        var notice = claim.notice();
        if (secret.isRequired() && !notice.isSignedWith(secret.text(), claim.question())) {
            ignored.add(
                    "the node at %s claims without proof to have replaced this cluster, as one that was restored from a backup of release 0.3 or older does: stop one of the two clusters"
                            .formatted(claim.address()));
            return false;
        }
        return true;
    }

    /// Begins to ask the other voters. The result is the first that has lately searched in vain.
    private CompletableFuture<Optional<String>> findSearchingVoter() {
        var others = node.gateway.membership().without(node.self::equals);
        return SuccessorSearch.firstAnswer(
                others.voters().stream().map(Member::grpcAddress),
                VOTER_WAIT,
                voter -> {
                    try {
                        var reply = node.call(voter, WATCHES, Map.of(), VOTER_WAIT);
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
