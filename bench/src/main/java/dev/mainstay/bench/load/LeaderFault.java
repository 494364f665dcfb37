package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// What `bench/failover` does to the leader's host.
enum LeaderFault {
    /// SIGKILL to all processes. The kernel closes their connections.
    KILL,
    /// SIGSTOP to all processes. Their connections stay open and silent.
    FREEZE,
    /// All frames to and from the other hosts are dropped. Clients still reach the host.
    CUT,
    SWITCHOVER;

    void strike(HaCluster cluster, int leader)
            throws IOException, SQLException, InterruptedException {
        switch (this) {
            case KILL -> cluster.kill(leader);
            case FREEZE -> {
                signal("STOP", cluster.pids(leader));
                // A process may have forked since the list was made.
                signal("STOP", cluster.pids(leader));
            }
            case CUT -> {
                for (int step = 1; step < HaCluster.HOSTS; step++) {
                    int peer = (leader + step) % HaCluster.HOSTS;
                    cluster.links().cut(leader, peer);
                    cluster.links().cut(peer, leader);
                }
            }
            case SWITCHOVER -> cluster.switchOver(leader);
        }
    }

    void repair(HaCluster cluster, int oldLeader) throws IOException {
        switch (this) {
            case KILL -> cluster.restart(oldLeader);
            case FREEZE -> signal("CONT", cluster.pids(oldLeader));
            case CUT -> cluster.links().heal();
            case SWITCHOVER -> {}
        }
    }

    /// Signals all processes at once. It is no error if one of them has just ended.
    private static void signal(String name, List<Long> pids) throws IOException {
        var line = new ArrayList<>(List.of("sh", "-c", "kill -" + name + " \"$@\"", "sh"));
        pids.forEach(pid -> line.add(pid.toString()));
        var _ = ExternalCommand.run(line, Duration.ofSeconds(10));
    }

    /// Returns the name in `--faults` and in the report.
    String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
