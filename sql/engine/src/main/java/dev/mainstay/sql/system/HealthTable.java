package dev.mainstay.sql.system;

import dev.mainstay.sql.service.Cluster;
import dev.mainstay.sql.service.Cluster.Node;
import dev.mainstay.sql.setting.StandbyNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Produces `ha.health`.
final class HealthTable {

    private HealthTable() {}

    static void read(SystemScan request) {
        var cluster = request.env().engine().cluster();
        var all = cluster.nodeRoles();
        var nodes = all.stream().filter(Node::votes).toList();
        int reachable = (int) nodes.stream().filter(Node::isUp).count();
        int reliable = (int) nodes.stream().filter(cluster::isReliable).count();
        int majority = nodes.size() / 2 + 1;
        int survived = Math.max(0, reliable - majority);
        var leader = ClusterTables.leader(nodes);
        var silent =
                nodes.stream()
                        .filter(node -> !node.isUp())
                        .map(Node::name)
                        .collect(Collectors.joining(", "));
        var down = silent.isEmpty() ? "" : "; does not answer: " + silent;
        var problems = problems(request, cluster, all);
        String status;
        String detail;
        if (cluster.site() == Cluster.Site.FENCED) {
            status = "fenced";
            detail = "another site takes over: no writes, local reads only";
        } else if (cluster.site() == Cluster.Site.STANDBY) {
            var upstream = cluster.upstream();
            boolean isStreaming = upstream != null && upstream.isStreaming();
            status = isStreaming && reachable >= majority ? "standby" : "critical";
            detail =
                    (isStreaming ? "follows its primary" : "has lost touch with its primary")
                            + (reachable < majority ? "; no majority for a promotion" : "");
        } else if (reachable < majority || leader == null) {
            status = "unavailable";
            detail = "no leader that a majority follows: no writes, local reads only";
        } else if (survived == 0) {
            status = "critical";
            detail = "no further failure is survived";
        } else {
            status = silent.isEmpty() && problems.isEmpty() ? "ok" : "degraded";
            detail = "%d more may fail".formatted(survived);
        }
        request.add(
                new SystemRowBuilder(7)
                        .text(status)
                        .int4(nodes.size())
                        .int4(reachable)
                        .int4(majority)
                        .int4(survived)
                        .text(leader)
                        .text(
                                detail
                                        + down
                                        + problems.stream()
                                                .map("; "::concat)
                                                .collect(Collectors.joining())));
    }

    private static List<String> problems(SystemScan request, Cluster cluster, List<Node> all) {
        var archive = cluster.archive();
        var problems = new ArrayList<>(cluster.memberProblems());
        problems.addAll(archive == null ? List.of() : archive.problems());
        problems.addAll(SubscriptionTables.problems(request));
        problems.addAll(request.env().session().slots().problems());
        var up = all.stream().filter(Node::isUp).map(Node::name).toList();
        problems.addAll(request.env().session().serverRows().jobProblems(up));
        problems.addAll(cluster.clockProblems(up));
        if (cluster.site() != Cluster.Site.STANDBY && lacksStandbys(request, all)) {
            problems.add("commits wait for the members in synchronous_standby_names");
        }
        return problems;
    }

    private static boolean lacksStandbys(SystemScan request, List<Node> nodes) {
        var named = request.env().setting("synchronous_standby_names");
        var names = StandbyNames.parse(named == null ? "" : named);
        long present =
                nodes.stream()
                        .filter(node ->
                                node.isUp() && !node.isLeader() && names.priority(node.name()) > 0)
                        .count();
        return present < names.count();
    }
}
