package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.backup.NextEpoch;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.restore.MajorityRecovery.Consent;
import java.io.IOException;
import java.nio.file.Path;

/// What the command line needs from the node's code. Implemented by `Main`.
public interface NodeStarter {

    /// Writes the `bootstrap` file into an empty data directory. Without it, a node refuses to
    /// start on an empty disk.
    void writeBootstrap(Path dataDirectory, Bootstrap bootstrap) throws IOException;

    /// Restores a backup into an empty data directory, for the member of a new cluster that
    /// `bootstrap` describes. Returns the directory of the state. After a failure the data
    /// directory is unchanged.
    Path restore(InitialState backup, Path dataDirectory, Bootstrap bootstrap)
            throws IOException, CommandFailure;

    /// Turns the data of a member whose cluster has lost its majority into the first member of a
    /// new cluster. Asks `consent` once the end of the log is known; if it declines, returns false
    /// and changes nothing.
    boolean recover(Path dataDirectory, Bootstrap bootstrap, NextEpoch next, Consent consent)
            throws IOException, CommandFailure;

    /// Returns whether the group has removed this directory's member, which then refuses to start.
    boolean isRemoved(Path dataDirectory);

    /// Starts the node, and returns its member id once its ports are open. The node runs until the
    /// process gets SIGTERM or halts. A refusal is an exception whose message is one line for the
    /// operator; the process ends after it.
    MemberId start(NodeConfig config) throws CommandFailure, IOException, InterruptedException;
}
