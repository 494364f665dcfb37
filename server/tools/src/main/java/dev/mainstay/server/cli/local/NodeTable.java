package dev.mainstay.server.cli.local;

import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.cli.terminal.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The output of `cluster status`: one line per local node, then warnings for the operator.
final class NodeTable {

    private final List<ClusterNode> nodes;
    private final TextTable table =
            new TextTable("NODE", "STATE", "PID", "ROLE", "TERM", "APPLIED", "LAG", "ADDRESS");
    private final List<String> remarks = new ArrayList<>();
    private boolean isLed;

    /// The voters that are not running, and how many of them were stopped on purpose.
    private int down;

    private int stopped;
    private boolean isDegraded;

    NodeTable(List<ClusterNode> nodes) {
        this.nodes = List.copyOf(nodes);
    }

    /// Prints the table, and returns the same exit code as `mainstay status`.
    int print() throws CommandFailure, IOException {
        for (var node : nodes) {
            add(node);
        }
        table.lines().forEach(Terminal::print);
        remarks.forEach(Terminal::print);
        long voters = nodes.stream().filter(node -> !node.isReplica()).count();
        if (stopped < voters && down * 2L >= voters) {
            Terminal.print(LocalRecovery.NO_MAJORITY_HINT);
        }
        if (!isLed) {
            return 1;
        }
        return isDegraded ? NodeReport.DEGRADED : 0;
    }

    private void add(ClusterNode node) throws CommandFailure, IOException {
        var state = node.state();
        var process = node.process();
        var report = state == OsProcess.State.RUNNING ? node.report() : NodeReport.NONE;
        table.add(
                node.name(),
                switch (state) {
                    case RUNNING -> "running";
                    case PAUSED -> "paused";
                    case GONE -> process.isPresent() ? "halted" : "stopped";
                },
                state == OsProcess.State.GONE ? "-" : String.valueOf(process.orElseThrow().pid()),
                report.map(NodeReport::role).orElse("-"),
                number(report.map(NodeReport::term)),
                number(report.map(NodeReport::applied)),
                number(report.map(NodeReport::lag)),
                node.grpcAddress());
        isDegraded |= report.map(NodeReport::isDiskFull).orElse(true);
        isLed |= report.filter(r -> r.role().endsWith("leader")).isPresent();
        if (report.filter(NodeReport::isDiskFull).isPresent()) {
            remarks.add(NodeReport.nearlyFull(node.name()));
        }
        if (state == OsProcess.State.GONE) {
            down += node.isReplica() ? 0 : 1;
            stopped += process.isPresent() || node.isReplica() ? 0 : 1;
            remarks.add("the journal of %s ends with: %s".formatted(node.name(), node.lastLine()));
        }
    }

    private static String number(Optional<Long> value) {
        return value.map(String::valueOf).orElse("-");
    }
}
