package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists every Ratis property that we change or rely on. This module's DESIGN.md explains the
/// values.
final class RatisProperties {

    private static final Logger LOG = LoggerFactory.getLogger(RatisProperties.class);

    /// The size limit of a request to a follower that has more than one entry.
    static final int APPEND_BYTES_MAX = 4 << 20;

    /// The size limit of one entry. It also applies to reading, so it must never be lower than in
    /// any release.
    static final int ENTRY_BYTES_MAX = 12 << 20;

    private final TreeMap<String, String> table = new TreeMap<>();

    private RatisProperties() {}

    static Duration shortestTimeout(Duration electionTimeout) {
        return electionTimeout.multipliedBy(6).dividedBy(10);
    }

    /// @param overrides for tests
    static RaftProperties of(LogSettings settings, Path storage, Map<String, String> overrides) {
        var table = new RatisProperties();
        table.network();
        table.elections(settings);
        table.log(settings);
        table.table.putAll(overrides);
        table.set("raft.server.storage.dir", storage.toString());
        var properties = new RaftProperties();
        table.table.forEach(properties::set);
        check(properties, settings);
        if (LOG.isDebugEnabled()) {
            table.table.forEach((key, value) -> LOG.debug("{} = {}", key, value));
        }
        return properties;
    }

    private void network() {
        set("raft.rpc.type", MainstayRpc.class.getName());
        set("raft.server.rpc.slowness.timeout", "10s");
    }

    private void elections(LogSettings settings) {
        long max = settings.electionTimeout().toMillis();
        set(
                "raft.server.rpc.timeout.min",
                shortestTimeout(settings.electionTimeout()).toMillis() + "ms");
        set("raft.server.rpc.timeout.max", max + "ms");
        // A member that has just started campaigns early, so that a fully restarted group elects
        // quickly. An existing leader refuses the pre-vote.
        set("raft.server.rpc.first-election.timeout.min", max / 10 + "ms");
        set("raft.server.rpc.first-election.timeout.max", max * 4 / 10 + "ms");
        set("raft.server.leaderelection.pre-vote", "true");
        set("raft.server.leaderelection.leader.step-down.wait-time", 3 * max + "ms");
        set("raft.server.leaderelection.member.majority-add", "false");
        set("raft.server.close.threshold", "3650d");
        set("raft.server.notification.no-leader.timeout", "10s");
        set("raft.server.retrycache.expirytime", "5s");
        set("raft.server.staging.catchup.gap", "1000");
        set("raft.server.staging.timeout", "60s");
    }

    private void log(LogSettings settings) {
        set("raft.server.log.segment.size.max", Long.toString(settings.segmentBytesMax()));
        set("raft.server.log.preallocated.size", "4MB");
        set("raft.server.log.write.buffer.size", "13MB");
        set("raft.server.log.appender.buffer.byte-limit", Integer.toString(ENTRY_BYTES_MAX));
        set("raft.server.log.force.sync.num", "4096");
        set("raft.server.log.append-entries.compose.enabled", "false");
        set("raft.server.log.unsafe-flush.enabled", "false");
        set("raft.server.log.async-flush.enabled", "false");
        set("raft.server.log.corruption.policy", "EXCEPTION");
        set("raft.server.log.log-metadata.enabled", "false");
        set("raft.server.log.appender.install.snapshot.enabled", "false");
        set("raft.server.log.purge.upto.snapshot.index", "true");
        set("raft.server.log.purge.gap", "1");
        set("raft.server.log.purge.preservation.log.num", "0");
        set("raft.server.log.segment.cache.num.max", "2");
        set("raft.server.log.segment.cache.size.max", "64MB");
        set("raft.server.snapshot.auto.trigger.enabled", "false");
    }

    private void set(String key, String value) {
        table.put(key, value);
    }

    /// Reads the properties back through Ratis' accessors, because a misspelt key would silently
    /// leave the default in force.
    private static void check(RaftProperties properties, LogSettings settings) {
        must(
                RaftServerConfigKeys.Rpc.timeoutMax(properties).toLong(TimeUnit.MILLISECONDS)
                        == settings.electionTimeout().toMillis(),
                "rpc.timeout.max");
        must(
                RaftServerConfigKeys.Rpc.timeoutMin(properties).toLong(TimeUnit.MILLISECONDS)
                        == shortestTimeout(settings.electionTimeout()).toMillis(),
                "rpc.timeout.min");
        must(RaftServerConfigKeys.LeaderElection.preVote(properties), "pre-vote");
        must(
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties).getSize()
                        == ENTRY_BYTES_MAX,
                "appender.buffer.byte-limit");
        must(!RaftServerConfigKeys.Log.unsafeFlushEnabled(properties), "unsafe-flush");
        must(!RaftServerConfigKeys.Log.asyncFlushEnabled(properties), "async-flush");
        must(
                RaftServerConfigKeys.Log.corruptionPolicy(properties)
                        == RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                "corruption.policy");
        must(!RaftServerConfigKeys.Log.logMetadataEnabled(properties), "log-metadata");
        must(
                !RaftServerConfigKeys.Log.Appender.installSnapshotEnabled(properties),
                "install.snapshot.enabled");
        must(RaftServerConfigKeys.Log.purgeUptoSnapshotIndex(properties), "purge.upto.snapshot");
        must(!RaftServerConfigKeys.Snapshot.autoTriggerEnabled(properties), "auto.trigger");
        must(
                RaftServerConfigKeys.closeThreshold(properties).toLong(TimeUnit.DAYS) == 3650,
                "close.threshold");
        must(RaftServerConfigKeys.storageDir(properties).size() == 1, "storage.dir");
    }

    private static void must(boolean holds, String what) {
        if (!holds) {
            throw new IllegalStateException("Ratis does not take the setting " + what);
        }
    }
}
