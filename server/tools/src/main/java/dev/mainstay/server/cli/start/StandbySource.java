package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.cli.remote.ConnectionOptions;
import dev.mainstay.server.cli.remote.RemoteAdmin;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.server.follow.FollowFile;
import dev.mainstay.server.follow.Following;
import dev.mainstay.server.follow.Probe;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The primary that `--standby-of` or `cluster.standby_of` names.
///
/// @param sources gRPC addresses of its nodes, or its archive
public record StandbySource(long cluster, List<String> sources) {

    public static final String DESCRIPTION =
            "First start: create a standby cluster. PRIMARY is gRPC addresses of the primary's"
                    + " nodes, separated by commas, or the URL of its archive.";

    private static final int PROBES_MAX = 10;

    /// Checks that the primary can have a standby, and learns its id.
    ///
    /// @param config the configuration of a node of the standby
    public static StandbySource resolve(String option, NodeConfig config)
            throws CommandFailure, IOException {
        if (ArchiveSource.isArchive(option)) {
            var archive = ArchiveSource.parse(option).resolve(config.archive());
            return new StandbySource(archive.cluster(), List.of(archive.source()));
        }
        var addresses = addresses(option);
        var failures = new ArrayList<String>();
        for (var address : addresses) {
            try (var remote =
                    new RemoteAdmin(address, ConnectionOptions.of(config.security(), null))) {
                return new StandbySource(check(address, probe(remote)).cluster(), addresses);
            } catch (CommandFailure e) {
                failures.add(e.getMessage());
            }
        }
        throw new CommandFailure(String.join("; ", failures));
    }

    /// Returns the id of a node's cluster, and fails unless that cluster is the primary now. A
    /// fenced cluster could not record its standby.
    static long writingCluster(RemoteAdmin remote) throws CommandFailure {
        var probe = probe(remote);
        if (probe.isStandby() || probe.fence() != 0) {
            throw new CommandFailure(remote + " belongs to a standby or a fenced cluster");
        }
        return check(remote.toString(), probe).cluster();
    }

    /// Asks again for a while, because a new cluster takes a few seconds to choose its format.
    private static Probe probe(RemoteAdmin remote) throws CommandFailure {
        remote.requireSupported();
        var probe = remote.probe(0);
        for (int left = PROBES_MAX; left > 0 && !probe.isSupported(); left--) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
            probe = remote.probe(0);
        }
        return probe;
    }

    public static List<String> addresses(String option) throws CommandFailure {
        var addresses = new ArrayList<String>();
        for (var endpoint : option.split(",", -1)) {
            addresses.add(RemoteAdmin.endpoint(endpoint));
        }
        return addresses;
    }

    private static Probe check(String address, Probe primary) throws CommandFailure {
        if (!primary.isSupported()) {
            throw new CommandFailure(
                    address + " cannot have a standby until its upgrade is finished");
        }
        if (primary.isStandby()) {
            throw new CommandFailure(
                    address
                            + " belongs to a standby cluster: name its primary, or join it with"
                            + " --join");
        }
        return primary;
    }

    /// Writes the files with which an empty node starts as a node of the standby cluster `site`.
    public void write(NodeStarter starter, Path directory, MemberId self, List<Member> site)
            throws IOException {
        FollowFile.write(directory, Following.standby(sources, new Membership(site, List.of())));
        starter.writeBootstrap(directory, new Bootstrap(self, cluster, List.of()));
    }
}
