package dev.mainstay.server.discovery;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.net.HostAndPort;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.CertificateAuthority;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out whether an empty node must join a cluster or create one, and finds the primary of a
/// new standby. One thread uses it.
///
/// Only the first of the peers creates a cluster, and only when **every** other peer answers that
/// it is empty and has the same settings. A majority would not do: the silent peer may hold the
/// only copy of the data.
public final class Discovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);

    private static final Duration PAUSE = Duration.ofMillis(500);

    /// Tells whether this node's data directory has never been used. Any thread.
    public interface EmptyCheck {
        boolean isEmpty() throws IOException;
    }

    /// A peer that has data.
    ///
    /// @param authority differs between nodes whose certificate authorities differ
    public record Member(HostAndPort discoveryAddress, String grpcAddress, String authority) {
        private Member(HostAndPort peer, DiscoveryPort.Answer answer) {
            this(peer, answer.grpcAddress(), answer.authority());
        }
    }

    /// What the other peers have answered.
    ///
    /// @param obstacles why this node may not create a cluster even if there are no members
    record Survey(List<Member> members, List<String> obstacles) {}

    private final NodeConfig config;
    private final HostAndPort self;
    private final PeerClient client;
    private final DiscoveryPort port;

    /// The reasons for waiting that were logged lately.
    private final Cache<String, Boolean> logged =
            CacheBuilder.newBuilder().expireAfterWrite(Duration.ofMinutes(1)).build();

    /// The [Member#authority] from which this start has got a certificate.
    private @Nullable String certifiedBy;

    /// Checks the settings, and opens the discovery port.
    public Discovery(NodeConfig config, EmptyCheck directory) throws BadConfig, IOException {
        this.config = config;
        client = new PeerClient(config);
        self = client.self();
        port = new DiscoveryPort(config, client.secret, directory);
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
                var answer = client.ask(peer, "");
                if (!answer.isEmpty()) {
                    members.add(new Member(peer, answer));
                } else if (!answer.peers().equals(peers.toString())) {
                    obstacles.add(peer + " has other peers: " + answer.peers());
                } else if (!answer.standbyOf().equals(config.cluster().standbyOf())) {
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
                var answer = client.ask(peer, "");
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
                client.ask(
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
