package dev.mainstay.server.trust;

import dev.mainstay.consensus.Identity;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.security.Tls;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.support.Deadline;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Mutual TLS between the Raft ports.
///
/// A running cluster turns TLS on node by node. So each member that has TLS says so in a replicated
/// setting, and is called by TLS from then on. Once all members have, plain text is refused for
/// good. A new cluster starts in that state.
public final class RaftTls implements PeerEncryption {

    private static final Logger LOG = LoggerFactory.getLogger(RaftTls.class);

    private static final String ALL = "raft.tls";
    private static final String MEMBER = "raft.tls.member.";
    private static final byte[] YES = {'1'};
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int HANDSHAKE = 0x16;
    private static final X509Certificate[] NO_CHAIN = {};

    private final Tls tls;
    private final NodeConfig.Security security;
    private final MemberId self;

    /// The peer's certificate chain for each open connection; empty for plain text.
    private final Map<Socket, X509Certificate[]> open = new ConcurrentHashMap<>();

    private volatile boolean isSupportedByAll;
    private volatile Set<String> tlsMembers = Set.of();

    /// @param isSupportedByAll whether no member is expected to use plain text any more
    RaftTls(Tls tls, NodeConfig.Security security, MemberId self, boolean isSupportedByAll) {
        this.isSupportedByAll = isSupportedByAll;
        this.tls = tls;
        this.security = security;
        this.self = self;
    }

    /// Returns null if TLS is not configured.
    public static @Nullable RaftTls of(
            @Nullable Tls tls,
            NodeConfig.Security security,
            Identity identity,
            Supplier<Store> store) {
        if (tls == null) {
            return null;
        }
        boolean isFounder = identity.isNew() && !identity.founders().isEmpty();
        var raftTls = new RaftTls(tls, security, identity.member(), isFounder);
        raftTls.readSettings(store.get());
        return raftTls;
    }

    private void readSettings(Store store) {
        try (var view = store.openReadView()) {
            tlsMembers =
                    view.settings(MEMBER).stream()
                            .map(setting -> setting.name().substring(MEMBER.length()))
                            .collect(Collectors.toUnmodifiableSet());
            if (view.setting(ALL) != null) {
                isSupportedByAll = true;
            }
        }
    }

    private static String number(MemberId member) {
        return HexFormat.of().toHexDigits(member.number());
    }

    @Override
    public Streams secureOutgoing(Socket connected, MemberId member, String host)
            throws IOException {
        boolean isKnown = isSupportedByAll || tlsMembers.contains(number(member));
        return security.areMembersEncrypted() && isKnown
                ? line(connected, tls.connectToMember(connected, host))
                : plain(connected);
    }

    @Override
    public Streams secureIncoming(Socket accepted) throws IOException {
        var in = new PushbackInputStream(accepted.getInputStream());
        int first = in.read();
        if (first < 0) {
            throw new EOFException("it said nothing");
        }
        if (first == HANDSHAKE) {
            var read = new ByteArrayInputStream(new byte[] {HANDSHAKE});
            var secure = tls.acceptMember(accepted, read);
            var chain = Tls.peerChain(secure.getSession());
            if (chain != null && !tls.isMember(chain)) {
                throw new IOException(
                        "it shows a client's certificate, or that of a member that is not known"
                                + " yet");
            }
            return line(accepted, secure);
        }
        if (refusesPlainText()) {
            throw new IOException("it speaks plain text");
        }
        in.unread(first);
        return new Streams(in, plain(accepted).out());
    }

    private boolean refusesPlainText() {
        return isSupportedByAll && security.isTlsRequired();
    }

    private Streams plain(Socket socket) throws IOException {
        open.put(socket, NO_CHAIN);
        return Streams.plain(socket);
    }

    private Streams line(Socket socket, SSLSocket secure) throws IOException {
        var chain = Tls.peerChain(secure.getSession());
        if (chain == null) {
            throw new IOException("it shows no certificate");
        }
        open.put(socket, chain);
        return new Streams(secure.getInputStream(), secure.getOutputStream());
    }

    /// Publishes that this member supports TLS, and closes connections that would no longer be
    /// accepted. Called periodically by one thread, which may block.
    public void runUpkeep(Gateway gateway) {
        readSettings(gateway.store());
        closeUntrusted();
        if (!tlsMembers.contains(number(self))) {
            write(gateway, MEMBER + number(self));
        } else if (gateway.status().isLeader() && canRequireTls(gateway)) {
            LOG.info("all members speak TLS on their Raft ports");
            write(gateway, ALL);
        }
    }

    void closeUntrusted() {
        open.forEach((socket, chain) -> {
            if (socket.isClosed()) {
                open.remove(socket);
            } else if (chain.length == 0 ? refusesPlainText() : !tls.isMember(chain)) {
                hangUp(socket);
            }
        });
    }

    private boolean canRequireTls(Gateway gateway) {
        try (var view = gateway.store().openReadView()) {
            return view.setting(ALL) == null
                    && gateway.membership().members().stream()
                            .allMatch(voter -> tlsMembers.contains(number(voter.id())));
        }
    }

    private void hangUp(Socket socket) {
        open.remove(socket);
        LOG.info("ends a Raft connection with {}", socket.getRemoteSocketAddress());
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("{} cannot be closed", socket, e);
        }
    }

    private static void write(Gateway gateway, String name) {
        var command = new PutSetting(gateway.newId(), gateway.since(), name, YES, null);
        gateway.write(command, Deadline.in(TIMEOUT), _ -> {});
    }
}
