package dev.mainstay.server.telemetry;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Maps the node's internal metric names to names that follow Prometheus' conventions.
final class MetricNames {

    /// Matches the metrics that Ratis keeps for each member.
    private static final Pattern OF_MEMBER =
            Pattern.compile("log\\.ratis\\.server\\.(.+)[._][0-9a-f]{16}_(\\w+)");

    enum Kind {
        COUNTER,
        GAUGE
    }

    /// @param figure the internal name, with its prefix
    /// @param name the exported name after `mainstay.`
    /// @param scale converts the value to the unit in the name
    record Export(
            String figure,
            Kind kind,
            String name,
            double scale,
            Map<String, String> labels,
            String help) {

        Export {
            labels = Map.copyOf(labels);
        }
    }

    private static final List<Export> ALL =
            List.of(
                    gauge("gateway.leads", "leader", "1 if this member is the leader."),
                    plain("archive.enabled", "1 if the cluster archives."),
                    plain(
                            "archive.failing",
                            "1 if the archive has a problem, which ha.health describes."),
                    plain("archive.segments", "Log segments that the cluster has archived."),
                    plain("archive.failures", "Attempts to archive that have failed."),
                    plain(
                            "archive.held_bytes",
                            "Bytes of closed log files on this member that are not archived."),
                    plain(
                            "archive.last_backup_timestamp_seconds",
                            "Time of the archive's newest base backup; 0 if it has none."),
                    plain(
                            "archive.last_verified_timestamp_seconds",
                            "Time of the archive's last successful verification; 0 if there was"
                                    + " none."),
                    scaled(
                            "clock.skew_micros",
                            "clock_skew_seconds",
                            1e-6,
                            "How far this member's clock is ahead of the cluster's time."),
                    scaled(
                            "clock.commits_ahead_micros",
                            "commit_time_ahead_seconds",
                            1e-6,
                            "How far the last commit time is ahead of the cluster's time."),
                    gauge("gateway.has_leader", "has_leader", "1 if this member knows a leader."),
                    scaled(
                            "gateway.staleness_millis",
                            "staleness_seconds",
                            1e-3,
                            "Upper bound on the age of this member's data."),
                    gauge(
                            "gateway.waiting_calls",
                            "waiting_writes",
                            "Writes whose clients wait for an answer of this member."),
                    gauge(
                            "gateway.disk_full",
                            "disk_nearly_full",
                            "1 if writes that need space are refused: less than disk.reserve is"
                                    + " free."),
                    counter(
                            "log.proposals.commands",
                            "log_commands",
                            "Commands that this member has appended to the Raft log as the"
                                    + " leader."),
                    counter(
                            "log.proposals.entries",
                            "log_entries",
                            "Entries that this member has appended to the Raft log as the"
                                    + " leader."),
                    counter(
                            "log.proposals.throttled.seconds",
                            "log_throttled_seconds",
                            "Time for which this leader has held commands back for its followers."),
                    gauge(
                            "log.proposals.waiting",
                            "log_waiting_commands",
                            "Commands that wait to be appended to the Raft log."),
                    gauge(
                            "log.apply.stalled.seconds",
                            "apply_stalled_seconds",
                            "Time for which committed entries have waited while none was"
                                    + " applied."),
                    gauge(
                            "log.upstream.streaming",
                            "upstream_streaming",
                            "On a cascading replica or a standby cluster: 1 while the leader's"
                                    + " entries reach this node."),
                    gauge(
                            "log.upstream.lag.bytes",
                            "upstream_lag_bytes",
                            "On a cascading replica or a standby cluster: how far this node is"
                                    + " behind the last position that it heard of."),
                    counter("log.elections.won", "elections_won", "Elections that it has won."),
                    counter(
                            "log.readindex.reads",
                            "strict_reads",
                            "Strict reads that this member has confirmed without a lease."),
                    counter(
                            "log.readindex.rounds",
                            "strict_read_rounds",
                            "Rounds in which this member asked others to confirm strict reads."),
                    counter(
                            "log.leases.reads",
                            "leased_reads",
                            "Reads that this member has served or confirmed under its read lease."),
                    gauge(
                            "log.leases.held",
                            "read_lease_held",
                            "1 while this member holds a read lease."),
                    gauge(
                            "log.leases.granted",
                            "read_leases_granted",
                            "On the leader: the followers that hold a read lease."),
                    sync("mean"),
                    sync("p99"),
                    sync("max"),
                    counter(
                            "log.ratis.log_worker.syncTime.count",
                            "log_syncs",
                            "Times that the log was made durable."),
                    segments("closed", "closedSegmentsSizeInBytes"),
                    segments("open", "openSegmentSizeInBytes"),
                    gauge("store.applied_index", "applied_index", "Log entries that are applied."),
                    gauge(
                            "store.durable_index",
                            "durable_index",
                            "Applied log entries whose changes are flushed to disk."),
                    gauge("store.revision", "revision", "Revision of the state."),
                    plain(
                            "store.staging_transactions",
                            "Large transactions that are being replicated ahead of their commit."),
                    plain(
                            "store.unfolded_transactions",
                            "Large transactions that are committed and not yet folded."),
                    counter("store.lsn", "applied_bytes", "Bytes of commands that were applied."),
                    plain("jobs.failing", "Background jobs that keep failing, or are stuck."),
                    plain("background.share", "The share of the processors for bulk work."),
                    plain("subscriptions.failing", "Subscriptions that an error has stopped."),
                    plain("store.bytes_on_disk", "Bytes of the state on disk."),
                    plain("store.cache_bytes", "Bytes of memory for blocks and what is written."),
                    plain(
                            "store.row_cache_bytes",
                            "Bytes of the heap for rows that are read repeatedly."),
                    plain("store.memtable_bytes", "Bytes that were written and not yet flushed."),
                    plain("store.history_bytes", "Bytes of commands whose old versions are kept."),
                    plain("store.pending_compaction_bytes", "Bytes that are still to be merged."),
                    plain("store.write_stopped", "1 if RocksDB holds up writes to catch up."),
                    counter(
                            "store.background_errors",
                            "background_errors",
                            "Flushes and merges that failed."),
                    counter(
                            "file_handles.refused_connections",
                            "refused_connections",
                            "Connections that were closed because file handles ran short."));

    private static final Map<String, Export> BY_FIGURE =
            ALL.stream().collect(Collectors.toMap(Export::figure, Function.identity()));

    private MetricNames() {}

    private static Export gauge(String figure, String name, String help) {
        return scaled(figure, name, 1, help);
    }

    private static Export scaled(String figure, String name, double scale, String help) {
        return new Export(figure, Kind.GAUGE, name, scale, Map.of(), help);
    }

    private static Export counter(String figure, String name, String help) {
        return new Export(figure, Kind.COUNTER, name, 1, Map.of(), help);
    }

    private static Export plain(String figure, String help) {
        return gauge(figure, figure, help);
    }

    private static Export sync(String which) {
        return new Export(
                "log.ratis.log_worker.syncTime." + which,
                Kind.GAUGE,
                "log_sync_seconds",
                1,
                Map.of("stat", which),
                "Recent time to sync the Raft log to disk.");
    }

    private static Export segments(String which, String name) {
        return new Export(
                "log.ratis.log_worker." + name,
                Kind.GAUGE,
                "log_disk_bytes",
                1,
                Map.of("segments", which),
                "Bytes of the log on disk.");
    }

    /// A metric that is not listed keeps its internal name.
    static Export of(String figure) {
        var known = BY_FIGURE.get(figure);
        if (known != null) {
            return known;
        }
        var ofMember = OF_MEMBER.matcher(figure);
        return switch (ofMember.matches() ? ofMember.group(2) : "") {
            case "peerCommitIndex" ->
                    new Export(
                            figure,
                            Kind.GAUGE,
                            "member_committed_index",
                            1,
                            Map.of("member", ofMember.group(1)),
                            "Index up to which a member knows the log to be committed.");
            case "lastHeartbeatElapsedTime" ->
                    new Export(
                            figure,
                            Kind.GAUGE,
                            "member_silent_seconds",
                            1e-9,
                            Map.of("member", ofMember.group(1)),
                            "On the leader: time since a follower last answered.");
            default -> plain(figure, "Internal: for diagnosing Mainstay itself.");
        };
    }
}
