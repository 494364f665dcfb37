package dev.mainstay.server.site;

import com.google.common.net.HostAndPort;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.discovery.PeerClient;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.server.group.SettingCache;
import dev.mainstay.server.site.SuccessorNotice.Question;
import dev.mainstay.server.transport.NoticeRequest;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Asks other nodes for a [SuccessorNotice] that concerns this node's cluster. Thread-safe.
///
/// It asks at the addresses of the cluster's members and peers, and never a copy that runs
/// elsewhere. At the address of a standby only a declared replacement counts, such as the recovery
/// by which a standby without a majority takes over.
final class SuccessorSearch {

    /// How long a host that is down may delay a search.
    private static final Duration CONNECT = Duration.ofSeconds(2);

    /// A node that has accepted the connection may be a busy successor, so it gets longer.
    private static final Duration ANSWER = Duration.ofSeconds(5);

    /// The limit of a whole question, with the lookup of its host name.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// The answer of a node that says that its cluster succeeds this node's.
    record Claim(Question question, SuccessorNotice notice) {
        String address() {
            return question.address();
        }
    }

    final String ownAddress;
    final SettingCache<Epochs> epochs;
    private final SiteNode node;

    SuccessorSearch(SiteNode node) {
        this.node = node;
        epochs = new SettingCache<>(node.gateway::store, Epochs::of);
        ownAddress = node.address();
    }

    List<String> standbys() {
        return node.gateway.isStandbyCluster() ? List.of() : node.standbys();
    }

    /// Begins to ask everywhere. The result is the first claim that `counts`.
    ///
    /// @param fellows addresses at which nodes of this cluster have just answered
    CompletableFuture<Optional<Claim>> start(Collection<String> fellows, Predicate<Claim> counts) {
        // A node without a state does not know its cluster's ancestry yet.
        if (node.gateway.store().position().index() < 0) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        var members = SiteNode.addresses(node.gateway.membership());
        var questions = new ArrayList<Supplier<Optional<Claim>>>();
        for (var address : members) {
            questions.add(() -> ask(address, fellows));
        }
        for (var address : standbys()) {
            questions.add(
                    () -> ask(address, fellows).filter(claim -> claim.notice.isReplacement()));
        }
        for (var peer : node.config.cluster().peers()) {
            questions.add(() -> grpcAddress(peer).flatMap(address -> ask(address, members)));
        }
        return firstAnswer(questions.stream(), TIMEOUT, question -> question.get().filter(counts));
    }

    /// Returns one of these addresses at which a node claims to be a successor, with or without
    /// proof.
    Optional<String> findAt(Collection<String> addresses) {
        return firstAnswer(addresses.stream(), TIMEOUT, address -> ask(address, List.of()))
                .join()
                .map(Claim::address);
    }

    /// Asks in parallel. The result is the answer that arrives first; empty if none does in time.
    static <Q, A> CompletableFuture<Optional<A>> firstAnswer(
            Stream<Q> questions, Duration timeout, Function<Q, Optional<A>> ask) {
        var first = new CompletableFuture<Optional<A>>();
        var all =
                questions
                        .map(question ->
                                CompletableFuture.runAsync(
                                        () ->
                                                ask.apply(question)
                                                        .ifPresent(answer ->
                                                                first.complete(
                                                                        Optional.of(answer))),
                                        Threads.virtual("successor-search")))
                        .toArray(CompletableFuture<?>[]::new);
        var _ =
                CompletableFuture.allOf(all)
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                first.complete(Optional.empty());
                            } else {
                                first.completeExceptionally(failure);
                            }
                        });
        return first.completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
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

    private Optional<Claim> ask(String address, Collection<String> skipped) {
        if (address.equals(ownAddress) || skipped.contains(address)) {
            return Optional.empty();
        }
        try {
            var question = new Question(address, ClusterSecret.random());
            var notice =
                    SuccessorNotice.parse(
                            NoticeRequest.ask(address, question.nonce(), CONNECT, ANSWER));
            // A fellow node of a standby may be the first to have copied a restored primary.
            boolean isFellow =
                    node.gateway.membership().members().stream()
                            .anyMatch(member -> member.id().toString().equals(notice.member()));
            return !isFellow && notice.succeeds(node.cluster, epochs.get(), question)
                    ? Optional.of(new Claim(question, notice))
                    : Optional.empty();
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
