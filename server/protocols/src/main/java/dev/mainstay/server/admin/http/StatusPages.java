package dev.mainstay.server.admin.http;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.admin.RoleNames;
import dev.mainstay.server.cluster.EventLog;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Members;
import dev.mainstay.server.release.Build;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Builds the JSON responses in Patroni's shape, with our own fields under `mainstay`.
final class StatusPages {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSxxx").withZone(ZoneOffset.UTC);
    private static final long EPOCH_MICROS = 946_684_800_000_000L;
    private static final Duration ASK_MAX = Duration.ofSeconds(2);

    private static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    private final Gateway gateway;
    private final NodeConfig config;
    private final Instant started = Instant.now();

    StatusPages(Gateway gateway, NodeConfig config) {
        this.gateway = gateway;
        this.config = config;
    }

    /// Returns the body of a health check for callers that may not see `/patroni`.
    static String brief(Health health) {
        return json(Map.of("state", health.state(), "role", role(health)));
    }

    private static String role(Health health) {
        if (health.isStandbyLeader()) {
            return "standby_leader";
        }
        return health.leads() ? "primary" : "replica";
    }

    /// Returns this node's status, the body of `/patroni` and of the health checks.
    String node(Health health) {
        var status = health.status();
        var page = new LinkedHashMap<String, Object>();
        page.put("state", health.state());
        page.put("postmaster_start_time", TIME.format(started));
        page.put("role", role(health));
        page.put("xlog", xlog(health));
        page.put("timeline", status.term());
        if (!status.isLeader()) {
            page.put("replication_state", health.replicationState());
        }
        if (status.leader() == null) {
            page.put("cluster_unlocked", true);
        }
        page.put("database_system_identifier", Long.toUnsignedString(gateway.clusterId()));
        page.put(
                "patroni",
                Map.of(
                        "version",
                        Build.CURRENT.version(),
                        "scope",
                        scope(),
                        "name",
                        config.name()));
        page.put("mainstay", own(health));
        return json(page);
    }

    private Map<String, Object> xlog(Health health) {
        var position = gateway.store().position();
        if (health.leads()) {
            return Map.of("location", position.lsn());
        }
        return Map.of(
                "received_location",
                position.lsn() + health.lagBytes(),
                "replayed_location",
                position.lsn(),
                "replayed_timestamp",
                TIME.format(Instant.EPOCH.plusNanos(position.micros() * 1_000)),
                "paused",
                false);
    }

    private Map<String, Object> own(Health health) {
        var status = health.status();
        var own = new LinkedHashMap<String, Object>();
        own.put("member", status.self().toString());
        boolean isReplica =
                status.role() == Role.FOLLOWER && gateway.membership().isReplica(status.self());
        var role = isReplica ? "replica" : RoleNames.of(status.role());
        if (gateway.isStandbyCluster() && status.role() == Role.FOLLOWER) {
            role = health.isStandbyLeader() ? "standby_leader" : "standby";
        }
        own.put("role", role);
        own.put("fenced", health.isFenced());
        own.put("leader", status.leader() == null ? "" : status.leader().name());
        own.put("ready", health.isReady(HealthQuery.NONE));
        own.put("term", status.term());
        own.put("committed", status.committed().value());
        own.put("applied", status.applied().value());
        own.put("lag", health.lagEntries());
        own.put("revision", gateway.store().position().revision());
        own.put("staleness_ms", gateway.reportedStalenessMillis());
        own.put("disk_full", gateway.isDiskFull());
        own.put("version", Build.CURRENT.version());
        own.put("commit", Build.CURRENT.commitText());
        return own;
    }

    /// Returns the body of `/cluster`. Polls all members, so it may block briefly.
    String cluster() throws InterruptedException {
        var members = new ArrayList<Map<String, Object>>();
        for (var report : gateway.members().collectReports(ASK_MAX)) {
            members.add(member(report));
        }
        return json(Map.of("scope", scope(), "members", members));
    }

    /// Returns the past leaders as `patronictl history` shows them: timeline, position, reason,
    /// time, leader.
    String history() {
        var leaders = new ArrayList<Object>();
        for (var event : EventLog.all(gateway)) {
            var change = event.change();
            if (change != null) {
                var at = Instant.EPOCH.plus(event.micros() + EPOCH_MICROS, ChronoUnit.MICROS);
                leaders.add(
                        List.of(
                                event.term(),
                                change.lsn(),
                                change.reason(),
                                at.toString(),
                                event.member()));
            }
        }
        return json(leaders);
    }

    private Map<String, Object> member(Members.MemberReport report) {
        var member = report.member();
        boolean isLeader = report.role().equals("leader");
        boolean isDown = report.role().equals("down");
        boolean isReplica = gateway.membership().isReplica(member.id());
        var page = new LinkedHashMap<String, Object>();
        page.put("name", member.id().name());
        var follower = isReplica || gateway.isStandbyCluster() ? "replica" : "quorum_standby";
        page.put("role", report.role().endsWith("leader") ? report.role() : follower);
        page.put("state", isDown ? "stopped" : isLeader ? "running" : "streaming");
        var security = config.security();
        boolean isEncrypted = security.isHttpEncrypted() && security.certificate() != null;
        var scheme = isEncrypted ? "https://" : "http://";
        page.put("api_url", scheme + member.httpAddress() + "/patroni");
        page.put("host", host(member.sqlAddress()));
        page.put("port", port(member.sqlAddress()));
        if (!isDown) {
            page.put("timeline", report.term());
        }
        if (!isLeader) {
            // Patroni's word for an unknown lag.
            page.put("lag", isDown ? "unknown" : Health.bytes(gateway, report.lag()));
        }
        return page;
    }

    static String json(Object page) {
        return JSON.toJson(page);
    }

    private String scope() {
        return HexFormat.of().toHexDigits(gateway.clusterId());
    }

    private static String host(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }
}
