package dev.mainstay.server.cli;

import dev.mainstay.client.proto.MemberStatus;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.cli.terminal.TextTable;
import dev.mainstay.server.config.BadConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Prints one line per member of a running cluster, wherever its nodes are.
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = {
            "Prints one line per member of a running cluster.",
            "Exits with 0 if all is well, 1 without a leader or an answer, 3 if a member is down or"
                    + " unreliable, or its disk is nearly full."
        })
final class StatusCommand implements Callable<Integer> {

    static final String ENDPOINTS = "127.0.0.1:7401,127.0.0.1:7411,127.0.0.1:7421";

    @Option(
            names = "--endpoints",
            split = ",",
            paramLabel = "HOST:PORT",
            defaultValue = ENDPOINTS,
            showDefaultValue = picocli.CommandLine.Help.Visibility.ALWAYS,
            description = "gRPC addresses of nodes. The first that answers is used.")
    private List<String> endpoints = List.of();

    @Mixin private ConnectionOptions access = new ConnectionOptions();

    private static final String NO_MAJORITY =
            "No majority of the members answers, so nothing can be written. Start the others. If"
                + " their data are lost for good: mainstay recover, on the survivor with the newest"
                + " data.";

    /// The response of the first node that answers.
    private record Answer(MembersResponse members, List<String> nearlyFull) {}

    @Override
    public Integer call() throws CommandFailure, BadConfig {
        var answer = ask();
        var response = answer.members;
        var table = new TextTable("NAME", "ROLE", "TERM", "APPLIED", "LAG", "ADDRESSES");
        for (var member : response.getMembersList()) {
            addRow(table, member);
        }
        table.lines().forEach(Terminal::print);
        response.getProblemsList().forEach(Terminal::print);
        answer.nearlyFull.forEach(name -> Terminal.print(NodeReport.nearlyFull(name)));
        if (isWithoutMajority(response)) {
            Terminal.print(NO_MAJORITY);
        }
        return exitCode(response, answer.nearlyFull);
    }

    static int exitCode(MembersResponse response, List<String> nearlyFull) {
        if (response.getLeader().isEmpty()) {
            return 1;
        }
        boolean isAnyDown =
                response.getMembersList().stream()
                        .anyMatch(member -> member.getRole().equals("down"));
        return isAnyDown || response.getUnreliableCount() > 0 || !nearlyFull.isEmpty()
                ? NodeReport.DEGRADED
                : 0;
    }

    private static boolean isWithoutMajority(MembersResponse response) {
        int down = 0;
        int all = 0;
        for (var member : response.getMembersList()) {
            all += member.getPending() ? 0 : 1;
            down += !member.getPending() && member.getRole().equals("down") ? 1 : 0;
        }
        return response.getLeader().isEmpty() && down * 2 >= all;
    }

    private Answer ask() throws CommandFailure, BadConfig {
        var failures = new ArrayList<String>();
        for (var endpoint : access.endpoints(endpoints)) {
            try (var remote = new RemoteAdmin(endpoint, access)) {
                var members = remote.members();
                return new Answer(members, remote.nearlyFull(members));
            } catch (CommandFailure e) {
                failures.add(e.getMessage());
            }
        }
        throw new CommandFailure("no node answers: " + String.join("; ", failures));
    }

    private static void addRow(TextTable table, MemberStatus member) {
        var addresses =
                "grpc=%s raft=%s http=%s"
                        .formatted(
                                member.getGrpcAddress(),
                                member.getRaftAddress(),
                                member.getHttpAddress());
        var name = member.getName().isEmpty() ? "-" : member.getName();
        if (member.getRole().equals("down") || member.getPending()) {
            var role = member.getPending() ? "announced" : "down";
            table.add(name, role, "-", "-", "-", addresses);
        } else {
            table.add(
                    name,
                    member.getRole(),
                    String.valueOf(member.getTerm()),
                    String.valueOf(member.getApplied()),
                    String.valueOf(member.getLag()),
                    addresses);
        }
    }
}
