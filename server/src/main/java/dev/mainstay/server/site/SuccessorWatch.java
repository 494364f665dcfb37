package dev.mainstay.server.site;

import com.google.common.net.HostAndPort;
import dev.mainstay.consensus.CannotStartException;
import dev.mainstay.consensus.DurableFiles;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.discovery.PeerClient;
import dev.mainstay.server.group.Ancestry;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.server.transport.Halt;
import dev.mainstay.server.transport.NoticeRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Stops a node whose cluster a restore or a recovery has replaced, so that old nodes that return
/// do not elect a second leader. The node keeps its data, which may have commits that the new
/// cluster lacks. Thread-safe.
///
/// A cluster is replaced if a node with a [SuccessorNotice] runs at the address of one of its
/// members or peers. A copy at any other address is never asked. At the address of a standby only a
/// recovery counts, which is how a standby without a majority takes over.
public final class SuccessorWatch {

    /// Names the successor, so that the node stays down while the successor is unreachable.
    private static final String MARKER = "superseded";

    /// How long a host that is down may delay a node's start.
    private static final Duration CONNECT = Duration.ofSeconds(2);

    /// A node that has accepted the connection may be a busy successor, so it gets longer.
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /// The limit of a whole question, with the lookup of its host name.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final SiteNode node;
    private final SettingCache<Ancestry> ancestry;
    private final String ownAddress;

    public SuccessorWatch(SiteNode node) {
        this.node = node;
        ancestry = new SettingCache<>(node.gateway::store, Ancestry::of);
        var own = node.config.advertise();
        ownAddress = HostAndPort.fromParts(own.host(), own.grpcPort()).toString();
    }

    /// Returns the text of this node's own notice. Does not block.
    public String notice() {
        return SuccessorNotice.of(ancestry.get(), node.self.toString(), ownAddress).text();
    }

    /// Fails if an earlier run has found a successor.
    public static void checkMarker(Path directory) throws IOException, CannotStartException {
        var marker = directory.resolve(MARKER);
        if (Files.exists(marker)) {
            throw new CannotStartException(refusal(Files.readString(marker), directory));
        }
    }

    private static String refusal(String successor, Path directory) {
        return "this node's cluster was replaced by mainstay restore or recover at %s. To join the new cluster, empty %s. Keep a copy if you need the commits that the new cluster lacks"
                .formatted(successor, directory);
    }

    /// Asks once before the node's ports open, so that an old node that returns takes no write.
    public void checkAtStart() throws CannotStartException {
        var successor = find(List.of());
        if (successor != null) {
            throw new CannotStartException(retire(successor));
        }
    }

    /// Asks again, because the node may reach its successor only later. A replica that hears from a
    /// leader leaves that to the voters.
    public void check() {
        var members = node.gateway.membership();
        if (members.isReplica(node.self) && node.gateway.status().leader() != null) {
            return;
        }
        var known = new ArrayList<>(SiteNode.addresses(members.without(node.self::equals)));
        known.addAll(standbys());
        // These calls use the open connections, so a healthy cluster asks for no notice.
        var fellows = node.probe(known);
        fellows.values()
                .removeIf(
                        probe -> !probe.isStandby() && members.find(probe.state().id()).isEmpty());
        var successor = find(fellows.keySet());
        if (successor != null) {
            // An orderly stop would let the node acknowledge further writes.
            Halt.now(retire(successor));
        }
    }

    private List<String> standbys() {
        return node.gateway.isStandbyCluster() ? List.of() : node.standbys();
    }

    /// Returns the address of a successor; null if none answers.
    ///
    /// @param fellows addresses at which nodes of this cluster have just answered
    private @Nullable String find(Collection<String> fellows) {
        // A node without a state does not know its cluster's ancestry yet.
        if (node.gateway.store().position().index() < 0) {
            return null;
        }
        var members = SiteNode.addresses(node.gateway.membership());
        var questions = new ArrayList<Supplier<Optional<String>>>();
        for (var address : members) {
            questions.add(() -> ask(address, fellows, false));
        }
        for (var address : standbys()) {
            questions.add(() -> ask(address, fellows, true));
        }
        for (var peer : node.config.cluster().peers()) {
            questions.add(() -> grpcAddress(peer).flatMap(address -> ask(address, members, false)));
        }
        return firstAnswer(questions);
    }

    /// Returns one of these addresses at which a successor answers; null if there is none.
    @Nullable String findAt(Collection<String> addresses) {
        var questions = new ArrayList<Supplier<Optional<String>>>();
        addresses.forEach(address -> questions.add(() -> ask(address, List.of(), false)));
        return firstAnswer(questions);
    }

    private static @Nullable String firstAnswer(List<Supplier<Optional<String>>> questions) {
        var answers =
                questions.stream()
                        .map(question ->
                                CompletableFuture.supplyAsync(question, Thread::startVirtualThread)
                                        .completeOnTimeout(
                                                Optional.empty(),
                                                TIMEOUT.toMillis(),
                                                TimeUnit.MILLISECONDS))
                        .toList();
        return answers.stream().flatMap(answer -> answer.join().stream()).findFirst().orElse(null);
    }

    private Optional<String> grpcAddress(HostAndPort peer) {
        try {
            var client = new PeerClient(node.config);
            return peer.equals(client.self())
                    ? Optional.empty()
                    : Optional.of(client.grpcAddress(peer));
        } catch (BadConfig | IOException _) {
            return Optional.empty();
        }
    }

    /// Returns `address` if a successor answers there.
    private Optional<String> ask(
            String address, Collection<String> skipped, boolean needsRecovery) {
        if (address.equals(ownAddress) || skipped.contains(address)) {
            return Optional.empty();
        }
        try {
            var notice = SuccessorNotice.parse(NoticeRequest.ask(address, CONNECT, ANSWER));
            // A fellow node of a standby may be the first to have copied a restored primary.
            boolean isFellow =
                    node.gateway.membership().members().stream()
                            .anyMatch(member -> member.id().toString().equals(notice.member()));
            return !isFellow
                            && (notice.isRecovery() || !needsRecovery)
                            && notice.succeeds(node.cluster, ancestry.get(), address)
                    ? Optional.of(address)
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// Records the successor if the disk allows it, and returns why the node must end.
    private String retire(String successor) {
        var directory = node.config.directory();
        try {
            DurableFiles.replace(
                    directory.resolve(MARKER), successor.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LoggerFactory.getLogger(SuccessorWatch.class)
                    .warn("the next start must ask again: {}", e.toString());
        }
        return refusal(successor, directory);
    }
}
