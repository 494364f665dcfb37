package dev.mainstay.server.discovery;

import com.google.common.base.Strings;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.net.HostAndPort;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.config.SecretFile;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.support.Deadline;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether an empty node must join a cluster or create one, and whether a recovery has
/// replaced the cluster of a node with data. One thread uses it.
///
/// Only the first of the peers creates a cluster, and only when **every** other peer answers that
/// it is empty and has the same settings. A majority would not do: the silent peer may hold the
/// only copy of the data.
public final class Discovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
    private static final int SECRET_CHARS_MIN = 16;
    private static final int CONNECT_MILLIS = 2_000;
    private static final Duration PAUSE = Duration.ofMillis(500);

    /// How long a silent peer may delay a node's start.
    private static final Duration SUCCESSOR_WAIT = Duration.ofSeconds(3);

    /// Tells whether this node's data directory has never been used. Any thread.
    public interface EmptyCheck {
        boolean isEmpty() throws IOException;
    }

    /// A peer that has data.
    ///
    /// @param authority differs between nodes whose certificate authorities differ
    public record Member(HostAndPort discoveryAddress, String grpcAddress, String authority) {
        private Member(HostAndPort peer, DiscoveryPort.Answer answer) {
            this(
                    peer,
                    HostAndPort.fromParts(answer.host(), answer.grpcPort()).toString(),
                    Strings.nullToEmpty(answer.authority()));
        }
    }

    /// What the other peers have answered.
    ///
    /// @param obstacles why this node may not create a cluster even if there are no members
    record Survey(List<Member> members, List<String> obstacles) {}

    private final NodeConfig config;
    private final HostAndPort self;
    private final byte[] secret;
    private final DiscoveryPort port;

    /// The reasons for waiting that were logged lately.
    private final Cache<String, Boolean> logged =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /// The [Member#authority] from which this start has got a certificate.
    private @Nullable String certifiedBy;

    /// Checks the settings, and opens the discovery port.
    public Discovery(NodeConfig config, EmptyCheck directory) throws BadConfig, IOException {
        this.config = config;
        self =
                HostAndPort.fromParts(
                        config.advertise().host().toLowerCase(Locale.ROOT),
                        config.cluster().port());
        if (!config.cluster().peers().contains(self)) {
            throw new BadConfig(
                    "cluster.peers is %s, and lacks this node, %s"
                            .formatted(config.cluster().peers(), self));
        }
        secret = readSecret(config.cluster().secretFile());
        port = new DiscoveryPort(config, secret, directory);
    }

    private static byte[] readSecret(@Nullable Path file) throws BadConfig, IOException {
        if (file == null) {
            throw new BadConfig("cluster.peers needs cluster.secret_file");
        }
        return SecretFile.read(file, SECRET_CHARS_MIN).secret();
    }

    /// Waits until some peers have data, and returns them; or until this node must create the
    /// cluster, and returns none.
    public List<Member> await(boolean mayCreate) throws InterruptedException {
        while (true) {
            var survey = survey(mayCreate);
            if (!survey.members.isEmpty() || survey.obstacles.isEmpty()) {
                return survey.members;
            }
            pause("peers", String.join("; ", survey.obstacles));
        }
    }

    Survey survey(boolean mayCreate) {
        var peers = config.cluster().peers();
        var members = new ArrayList<Member>();
        var obstacles = new ArrayList<String>();
        for (var peer : peers.stream().filter(other -> !other.equals(self)).toList()) {
            try {
                var answer = ask(peer, "");
                if (!answer.isEmpty()) {
                    members.add(new Member(peer, answer));
                } else if (!answer.peers().equals(peers.toString())) {
                    obstacles.add(peer + " has other peers: " + answer.peers());
                } else if (!Strings.nullToEmpty(answer.standbyOf())
                        .equals(config.cluster().standbyOf())) {
                    obstacles.add(peer + " has another cluster.standby_of");
                }
            } catch (IOException e) {
                obstacles.add(peer + ": " + reason(e));
            }
        }
        if (obstacles.isEmpty() && !self.equals(peers.getFirst())) {
            obstacles.add("no peer has data, and only " + peers.getFirst() + " creates a cluster");
        } else if (obstacles.isEmpty() && !mayCreate) {
            obstacles.add(
                    "no peer has data, and this node may not create a cluster (cluster.create). Are"
                            + " the volumes mounted?");
        }
        return new Survey(members, obstacles);
    }

    /// Returns the nodes of `cluster.standby_of` that have data.
    ///
    /// @throws IOException with the reason for each node, if there is none
    public List<Member> findPrimary() throws IOException {
        var members = new ArrayList<Member>();
        var failures = new ArrayList<String>();
        for (var peer : config.cluster().primaryPeers()) {
            try {
                var answer = ask(peer, "");
                if (answer.isEmpty()) {
                    failures.add(peer + " has no data yet");
                } else {
                    members.add(new Member(peer, answer));
                }
            } catch (IOException e) {
                failures.add(peer + ": " + reason(e));
            }
        }
        if (members.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
        return members;
    }

    /// Returns a peer on which a recovery has replaced `cluster`, if one answers soon.
    public Optional<HostAndPort> findSuccessor(long cluster) throws InterruptedException {
        var answers = new LinkedBlockingQueue<Optional<HostAndPort>>();
        var others = config.cluster().peers().stream().filter(peer -> !peer.equals(self)).toList();
        for (var peer : others) {
            Thread.startVirtualThread(
                    () -> answers.add(Optional.of(peer).filter(_ -> hasReplaced(peer, cluster))));
        }
        var deadline = Deadline.in(SUCCESSOR_WAIT);
        for (int left = others.size(); left > 0; left--) {
            var answer = answers.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
            if (answer != null && answer.isPresent()) {
                return answer;
            }
        }
        return Optional.empty();
    }

    private boolean hasReplaced(HostAndPort peer, long cluster) {
        try {
            var replaced = ask(peer, "").replaced();
            return replaced != null && replaced.contains(ReplacedClusters.text(cluster));
        } catch (IOException _) {
            return false;
        }
    }

    private static String reason(IOException failure) {
        return switch (failure) {
            case UnknownHostException _ -> "the name is not known yet";
            case EOFException _ ->
                    "it hung up, probably because it has another secret, or is no discovery port";
            default -> String.valueOf(failure.getMessage());
        };
    }

    /// Gets this node's certificate from a member, if the cluster has its own authority and the
    /// node needs a certificate from it.
    public void fetchCertificate(Member member) throws IOException {
        if (config.security().certificate() != null || member.authority.equals(certifiedBy)) {
            return;
        }
        var keys = CertificateAuthority.newKeys();
        var answer =
                ask(
                        member.discoveryAddress,
                        Base64.getEncoder().encodeToString(keys.getPublic().getEncoded()));
        if (answer.hasAuthority()) {
            if (answer.certificates().isEmpty()) {
                throw new IOException(
                        answer.name() + " has no keys of the certificate authority yet");
            }
            var _ =
                    CertificateAuthority.adopt(
                            config.directory(), answer.certificates(), keys.getPrivate());
        }
        certifiedBy = member.authority;
    }

    private DiscoveryPort.Answer ask(HostAndPort peer, String publicKey) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.getHost(), peer.getPort()), CONNECT_MILLIS);
            var connection = new SignedConnection(socket, secret, true);
            connection.send(
                    new DiscoveryPort.Request(config.name(), config.advertise().host(), publicKey));
            var answer = connection.receive(DiscoveryPort.Answer.class);
            // After addresses have changed, an outdated name may lead to another node.
            if (!answer.host().equalsIgnoreCase(peer.getHost())) {
                throw new IOException(answer.host() + " has answered in its place");
            }
            // Two sites may use the same names.
            if (answer.name().equals(config.name()) && config.cluster().peers().contains(peer)) {
                throw new IOException("it has the same node.name as this node");
            }
            return answer;
        }
    }

    /// Sleeps before the next attempt, and logs each reason once a minute.
    public void pause(String awaited, String reason) throws InterruptedException {
        if (logged.asMap().putIfAbsent(reason, true) == null) {
            LOG.warn("waits for its {}: {}", awaited, reason);
        }
        Thread.sleep(PAUSE);
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
