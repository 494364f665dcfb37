package dev.mainstay.bench.load;

import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// What `bench/failover` does to a host, which is the leader's unless the name says otherwise.
enum HostFault {
    /// SIGKILL to all processes. The kernel closes their connections.
    KILL,
    /// SIGSTOP to all processes. Their connections stay open and silent.
    FREEZE,
    /// All frames to and from the other hosts are dropped. Clients still reach the host.
    CUT,
    SWITCHOVER,
    /// Each sync takes [#SLOW_SYNC].
    SLOW_LEADER,
    /// The same on [HaCluster#follower].
    SLOW_FOLLOWER,
    /// [#KILL] under an [UncachedLoad].
    LOADED_KILL;

    private static final Duration SLOW_SYNC = Duration.ofMillis(1_500);

    /// Returns whether a trial of this fault measures [FailoverResult#rate].
    boolean hasRate() {
        return this == SLOW_LEADER || this == SLOW_FOLLOWER || this == LOADED_KILL;
    }

    void strike(HaCluster cluster, int host)
            throws IOException, SQLException, InterruptedException {
        switch (this) {
            case KILL, LOADED_KILL -> cluster.kill(host);
            case FREEZE -> {
                signal("STOP", cluster.pids(host));
                // A process may have forked since the list was made.
                signal("STOP", cluster.pids(host));
            }
            case CUT -> {
                for (int step = 1; step < HaCluster.HOSTS; step++) {
                    int peer = (host + step) % HaCluster.HOSTS;
                    cluster.links().cut(host, peer);
                    cluster.links().cut(peer, host);
                }
            }
            case SWITCHOVER -> cluster.switchOver(host);
            case SLOW_LEADER, SLOW_FOLLOWER -> cluster.disks().get(host).delaySyncs(SLOW_SYNC);
        }
    }

    void repair(HaCluster cluster, int host) throws IOException {
        switch (this) {
            case KILL, LOADED_KILL -> cluster.restart(host);
            case FREEZE -> signal("CONT", cluster.pids(host));
            case CUT -> cluster.links().heal();
            case SWITCHOVER -> {}
            case SLOW_LEADER, SLOW_FOLLOWER -> cluster.disks().get(host).delaySyncs(Duration.ZERO);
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
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
