package dev.mainstay.sql.system;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.cluster.SlotFunctions;
import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.Cluster.Node;
import dev.mainstay.sql.setting.StandbyNames;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The relations about replication and the cluster: PostgreSQL's, and those of the schema `ha`.
final class ClusterTables {

    private static final long EPOCH_MILLIS = 946_684_800_000L;
    private static final long MILLI = 1_000;
    private static final int READ_ALL_STATS = 3375;

    private ClusterTables() {}

    static void addTo(Map<String, SystemScan.Table> tables) {
        tables.put("pg_stat_replication", ClusterTables::senders);
        tables.put("pg_stat_wal_receiver", ClusterTables::receiver);
        tables.put("pg_replication_slots", ClusterTables::slots);
        tables.put("pg_stat_replication_slots", ClusterTables::slotCounters);
        tables.put("ha.replication_bandwidth", ClusterTables::bandwidth);
        tables.put("pg_hba_file_rules", ClusterTables::hbaRules);
        tables.put("ha.members", ClusterTables::members);
        tables.put("ha.upgrade_status", ClusterTables::upgrade);
        tables.put("ha.apply_stats", ClusterTables::applied);
        tables.put("ha.topology", ClusterTables::topology);
        tables.put("ha.health", HealthTable::read);
        tables.put("ha.commit_latency", ClusterTables::commits);
        tables.put("ha.events", ClusterTables::events);
        tables.put("ha.lost_commits", ClusterTables::lostCommits);
        tables.put("ha.sync_check", ClusterTables::syncCheck);
        tables.put("ha.failover_history", ClusterTables::failovers);
        ArchiveTables.addTo(tables);
    }

    private static void hbaRules(SystemScan request) {
        int number = 0;
        for (var rule : cluster(request).hbaRules()) {
            var cells = new SystemRowBuilder(11).int4(rule.line()).text(rule.type());
            array(cells, rule.databases());
            array(cells, rule.users());
            cells.text(rule.address()).text(rule.netmask()).text(rule.method());
            array(cells, rule.options());
            cells.text(rule.error());
            if (rule.error() == null) {
                cells.int4(++number);
            } else {
                cells.nulls(1);
            }
            request.add(cells.text(rule.file()));
        }
    }

    private static void array(SystemRowBuilder cells, @Nullable List<String> texts) {
        if (texts == null) {
            cells.nulls(1);
        } else {
            cells.textArray(texts);
        }
    }

    private static Cluster cluster(SystemScan request) {
        return request.env().engine().cluster();
    }

    static boolean readsAllStatistics(SystemScan request) {
        var identity = request.env().session().identity();
        return identity.isSuperuser() || identity.isMemberOf(READ_ALL_STATS);
    }

    private static boolean isInRecovery(SystemScan request) {
        return request.env().session().backend().isInRecovery();
    }

    private static long now() {
        return (System.currentTimeMillis() - EPOCH_MILLIS) * MILLI;
    }

    /// Produces `pg_stat_replication`: a row for each logical consumer of this node, for each node
    /// that pulls from it, and on the leader for each follower that responds now. A follower
    /// reports entries only once they are on its disk, so the sent and written positions equal the
    /// flushed one.
    private static void senders(SystemScan request) {
        ServerTables.served("pg_stat_replication").read(request);
        var self = cluster(request).self();
        var nodes = new ArrayList<>(cluster(request).downstreams());
        if (!isInRecovery(request)) {
            nodes.addAll(
                    0,
                    cluster(request).nodes().stream()
                            .filter(node -> node.upstream() == null)
                            .toList());
        }
        var named = request.env().setting("synchronous_standby_names");
        var names = StandbyNames.parse(named == null ? "" : named);
        for (var node : nodes) {
            if ((node.name().equals(self) && node.upstream() == null) || !node.isUp()) {
                continue;
            }
            var intake = node.intake();
            var flushed = intake == null ? node.lsn() : (Long) intake.flushedLsn();
            var flushLag = lag(intake == null ? node.lagMicros() : intake.flushLagMicros());
            var raft = node.addresses().raft();
            var host = host(raft);
            var sender = node.sender();
            var address = address(host);
            var cells =
                    new SystemRowBuilder(20)
                            .value(sender == null ? null : sender.processId())
                            .nulls(2)
                            .text(node.name());
            if (!readsAllStatistics(request)) {
                request.add(cells.nulls(16));
                continue;
            }
            request.add(
                    cells.value(address)
                            .text(address == null ? host : null)
                            .int4(port(raft))
                            .value(sender == null ? null : sender.startMicros())
                            .nulls(1)
                            .text(state(node))
                            .value(flushed)
                            .value(flushed)
                            .value(flushed)
                            .value(node.lsn())
                            .value(flushLag)
                            .value(flushLag)
                            .value(lag(node.lagMicros()))
                            .int4(Math.max(node.votes() ? 1 : 0, names.priority(node.name())))
                            .text(syncState(node, names, nodes))
                            .value(now()));
        }
    }

    private static @Nullable Interval lag(@Nullable Long micros) {
        return micros == null ? null : new Interval(0, 0, micros);
    }

    /// Returns a follower's `sync_state`. Every voter counts for the quorum. Of the named standbys,
    /// the first reachable ones are `sync`, ordered by name priority and then as members.
    private static String syncState(Node node, StandbyNames names, List<Node> nodes) {
        int priority = names.priority(node.name());
        if (priority == 0 && !node.votes()) {
            return "async";
        }
        if (priority == 0 || names.isAny()) {
            return "quorum";
        }
        long before =
                nodes.stream()
                        .filter(other -> other.isUp() && !other.isLeader())
                        .filter(other -> names.priority(other.name()) > 0)
                        .sorted(Comparator.comparingInt(other -> names.priority(other.name())))
                        .takeWhile(other -> !other.equals(node))
                        .count();
        return before < names.count() ? "sync" : "potential";
    }

    private static String state(Node node) {
        if (!node.isUp()) {
            return "down";
        }
        if (node.isLeader()) {
            return "running";
        }
        if (node.intake() != null && node.intake().isCopying()) {
            return "backup";
        }
        boolean isLate = node.lagMicros() != null && node.lagMicros() > 10_000 * MILLI;
        return node.role().equals("joining") ? "startup" : isLate ? "catchup" : "streaming";
    }

    private static String host(String address) {
        return address.substring(0, address.lastIndexOf(':'));
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /// Parses a host as `inet`. Returns null for a host name.
    private static @Nullable Object address(String host) {
        try {
            var plain = host.replace("[", "").replace("]", "");
            return Types.get(Oids.INET).codec().parse(plain, -1, Formats.DEFAULT);
        } catch (SqlException e) {
            return null;
        }
    }

    private static void receiver(SystemScan request) {
        if (!isInRecovery(request)) {
            return;
        }
        var cells = new SystemRowBuilder(15).int4((int) ProcessHandle.current().pid());
        if (!readsAllStatistics(request)) {
            request.add(cells.nulls(14));
            return;
        }
        var position = cluster(request).position();
        var upstream = cluster(request).upstream();
        var leader = upstream == null ? leaderAddress(request) : upstream.sqlAddress();
        boolean isStreaming = upstream == null ? leader != null : upstream.isStreaming();
        long staleness = cluster(request).stalenessMillis();
        var heard = staleness < 0 ? null : now() - staleness * MILLI;
        cells.text(isStreaming ? "streaming" : "waiting")
                .nulls(2)
                .value(position.lsn())
                .value(position.lsn())
                .int4((int) position.term())
                .value(heard)
                .value(heard)
                .value(position.lsn())
                .value(heard)
                .nulls(1);
        if (leader == null) {
            request.add(cells.nulls(3));
            return;
        }
        request.add(
                cells.text(host(leader))
                        .int4(port(leader))
                        .text(Cluster.Addresses.connectionText(leader)));
    }

    private static @Nullable String leaderAddress(SystemScan request) {
        return cluster(request).nodes().stream()
                .filter(Node::isLeader)
                .map(node -> node.addresses().sql())
                .findFirst()
                .orElse(null);
    }

    private static void slots(SystemScan request) {
        for (var slot : request.env().session().slots().all()) {
            var cells = new SystemRowBuilder(20);
            var fields = SlotFunctions.fields(request.env(), slot);
            for (int i = 0; i < fields.length; i++) {
                cells.value(fields[i]);
                if (i == SlotFunctions.DATABASE_FIELD) {
                    var database = request.catalog().database(slot.definition().database());
                    cells.text(database == null ? null : database.name());
                }
            }
            boolean isLogical = slot.definition().plugin() != null;
            var reason = slot.hasTimedOut() ? "idle_timeout" : "wal_removed";
            request.add(
                    cells.nulls(2)
                            .value(isLogical ? (Object) false : null)
                            .text("lost".equals(slot.status()) ? reason : null)
                            .flag(slot.definition().isFailover()));
        }
    }

    /// Produces `pg_stat_replication_slots`. Decoding counts nothing, so only the names are known.
    private static void slotCounters(SystemScan request) {
        for (var slot : request.env().session().slots().all()) {
            if (slot.definition().plugin() != null) {
                var name = SlotFunctions.fields(request.env(), slot)[0];
                request.add(new SystemRowBuilder(10).value(name).nulls(9));
            }
        }
    }

    private static void bandwidth(SystemScan request) {
        for (var node : cluster(request).nodes()) {
            var cells = new SystemRowBuilder(3).text(node.name());
            var rate = node.intake() == null ? null : node.intake().rate();
            request.add(rate == null ? cells.nulls(2) : cells.int8(rate.now()).int8(rate.peak()));
        }
    }

    private static void members(SystemScan request) {
        var nodes = cluster(request).nodes();
        long newest = 0;
        for (var node : nodes) {
            newest = Math.max(newest, node.lsn() == null ? 0 : node.lsn());
        }
        for (var node : nodes) {
            var addresses = node.addresses();
            request.add(
                    new SystemRowBuilder(13)
                            .text(node.name())
                            .text(node.role())
                            .text(node.role().equals("candidate") ? "waiting" : state(node))
                            .value(node.isUp() ? node.term() : null)
                            .value(node.lsn())
                            .value(node.isUp() ? node.lagEntries() : null)
                            .value(node.lsn() == null ? null : newest - node.lsn())
                            .text(node.isUp() ? node.version() : null)
                            .text(addresses.sql())
                            .text(addresses.grpc())
                            .text(addresses.raft())
                            .text(addresses.http())
                            .value(staleness(node)));
        }
        for (var address : cluster(request).announced()) {
            request.add(
                    new SystemRowBuilder(13)
                            .nulls(1)
                            .text("announced")
                            .text("waits for it to start")
                            .nulls(7)
                            .text(address)
                            .nulls(2));
        }
    }

    private static @Nullable Long staleness(Node node) {
        var intake = node.intake();
        return intake == null || intake.stalenessMillis() < 0 ? null : intake.stalenessMillis();
    }

    private static void upgrade(SystemScan request) {
        int format = cluster(request).format();
        for (var node : cluster(request).nodes()) {
            request.add(
                    new SystemRowBuilder(5)
                            .text(node.name())
                            .text(node.isUp() ? node.version() : null)
                            .value(node.intake() == null ? null : node.intake().format())
                            .int4(format)
                            .text(node.commit()));
        }
    }

    private static void applied(SystemScan request) {
        for (var node : cluster(request).nodes()) {
            var cells = new SystemRowBuilder(6).text(node.name());
            if (node.intake() == null) {
                request.add(cells.nulls(5));
                continue;
            }
            var applied = node.intake().applied();
            request.add(
                    cells.int8(applied.entries())
                            .int8(applied.revision())
                            .int8(applied.bytes())
                            .int8(applied.waiting())
                            .value(applied.entries() == 0 ? null : applied.micros()));
        }
    }

    private static void commits(SystemScan request) {
        for (var step : cluster(request).commitSteps()) {
            request.add(
                    new SystemRowBuilder(5)
                            .text(step.name())
                            .int8(step.count())
                            .value(new Interval(0, 0, step.mean()))
                            .value(new Interval(0, 0, step.p99()))
                            .value(new Interval(0, 0, step.max())));
        }
    }

    private static void events(SystemScan request) {
        for (var event : cluster(request).events()) {
            request.add(
                    new SystemRowBuilder(5)
                            .int8(event.micros())
                            .text(event.kind().label())
                            .text(event.member().isEmpty() ? null : event.member())
                            .int8(event.term())
                            .text(event.detail()));
        }
    }

    /// Produces `ha.sync_check`: the names in `synchronous_standby_names`, of which some may not be
    /// members.
    private static void syncCheck(SystemScan request) {
        var named = request.env().setting("synchronous_standby_names");
        var names = StandbyNames.parse(named == null ? "" : named).names();
        var nodes = names.isEmpty() ? List.<Node>of() : cluster(request).nodes();
        for (int i = 0; i < names.size(); i++) {
            var name = names.get(i);
            var members =
                    nodes.stream()
                            .filter(node -> name.equals("*") || node.name().equalsIgnoreCase(name))
                            .toList();
            request.add(
                    new SystemRowBuilder(4)
                            .text(name)
                            .int4(i + 1)
                            .flag(!members.isEmpty())
                            .flag(members.stream().anyMatch(Node::isUp)));
        }
    }

    private static void lostCommits(SystemScan request) {
        var texts = request.env().engine().changeTexts();
        for (var lost : cluster(request).lostCommits()) {
            request.add(
                    new SystemRowBuilder(10)
                            .int8(lost.noticedMicros())
                            .text(lost.member())
                            .int8(lost.term())
                            .int8(lost.id())
                            .text(lost.database())
                            .text(lost.user())
                            .int4(lost.processId())
                            .int8(lost.committedMicros())
                            .text(lost.isCertain() ? "lost" : "unknown")
                            .textArray(texts.describe(lost.changes())));
        }
    }

    private static void failovers(SystemScan request) {
        var cluster = cluster(request);
        var events = cluster.events();
        var losses = new FailoverLosses(events, cluster.lostCommits(), cluster::nodes, now());
        for (var event : events) {
            var change = event.change();
            if (change != null) {
                boolean isKnown = change.heardMicros() != 0 && change.committedMicros() != 0;
                long gap = change.committedMicros() - change.heardMicros();
                request.add(
                        new SystemRowBuilder(10)
                                .int8(event.term())
                                .text(event.member())
                                .text(change.previous().isEmpty() ? null : change.previous())
                                .text(change.reason())
                                .value(moment(change.heardMicros()))
                                .value(moment(change.detectedMicros()))
                                .int8(event.micros())
                                .value(moment(change.committedMicros()))
                                .value(isKnown ? new Interval(0, 0, gap) : null)
                                .value(losses.before(event)));
            }
        }
    }

    private static @Nullable Long moment(long micros) {
        return micros == 0 ? null : micros;
    }

    static @Nullable String leader(List<Node> nodes) {
        return nodes.stream().filter(Node::isLeader).map(Node::name).findFirst().orElse(null);
    }

    private static void topology(SystemScan request) {
        var nodes = cluster(request).nodes();
        var leader = leader(nodes);
        for (var node : nodes) {
            var upstream = node.upstream() == null ? leader : node.upstream();
            if (node.isLeader() || !node.isUp() || "".equals(upstream)) {
                upstream = null;
            }
            request.add(new SystemRowBuilder(3).text(node.name()).text(upstream).text(node.role()));
        }
    }
}
