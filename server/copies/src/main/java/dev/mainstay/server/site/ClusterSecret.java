package dev.mainstay.server.site;

import dev.mainstay.server.group.SettingCache;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.support.Deadline;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;

/// A random text in the replicated state, which no client can read. Every backup passes it on, so
/// it proves that a cluster was made from this cluster's data.
final class ClusterSecret {

    private static final String SETTING = "site.secret";
    private static final byte[] ABSENT = {};
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SiteNode node;
    private final SettingCache<String> stored;

    /// Belongs to the caller of [#runUpkeep].
    private boolean isFlushed;

    ClusterSecret(SiteNode node) {
        this.node = node;
        stored = new SettingCache<>(node.gateway::store, view -> SettingCache.text(view, SETTING));
    }

    /// Returns 256 random bits as text.
    static String random() {
        var bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /// Returns the secret; empty until a leader of this release has written it. Does not block.
    String text() {
        return stored.get();
    }

    /// Returns whether this node demands the secret of a successor. Without TLS, whoever reaches
    /// the Raft port can do more harm than to stop the node.
    boolean isRequired() {
        var security = node.config.security();
        return security.certificate() != null && security.areMembersEncrypted();
    }

    /// Has the leader write a secret if the cluster has none. Called periodically by one thread,
    /// which may block.
    void runUpkeep() {
        var gateway = node.gateway;
        if (text().isEmpty()) {
            if (gateway.status().isLeader() && !gateway.isReadOnly()) {
                var value = random().getBytes(StandardCharsets.US_ASCII);
                var put = new PutSetting(gateway.newId(), gateway.since(), SETTING, value, ABSENT);
                gateway.write(put, Deadline.in(TIMEOUT), _ -> {});
            }
        } else if (isRequired() && !isFlushed) {
            // The next start needs the secret before it has replayed the log.
            var _ = gateway.store().flush();
            isFlushed = true;
        }
    }
}
