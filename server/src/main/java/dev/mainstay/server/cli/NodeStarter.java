package dev.mainstay.server.cli;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Path;

/// What the command line needs from the node's code. Implemented by `Main`.
public interface NodeStarter {

    /// Writes into the empty data directory the permission to begin with nothing: without it a node
    /// refuses to start on an empty disk.
    void permit(Path dataDirectory, BootstrapOptions bootstrap) throws IOException;

    /// Fills the empty data directory with what a backup holds: the first start is then that of a
    /// member of a new cluster, as `bootstrap` says. After a failure the directory is as it was.
    void restore(Path backup, Path dataDirectory, BootstrapOptions bootstrap)
            throws IOException, StartRefused;

    /// Makes the data of a member whose cluster has lost its majority those of the first member of
    /// a new one, with `consent` once it is known how far they are; else they stay as they are.
    boolean recover(Path dataDirectory, BootstrapOptions bootstrap, Consent consent)
            throws IOException, StartRefused;

    /// The last log entry that a survivor has.
    ///
    /// @param micros when it came, microseconds since 1970
    record Survivor(long term, long index, long micros) {}

    /// The operator's word, who is told what there is.
    interface Consent {
        boolean isGiven(Survivor last) throws IOException;
    }

    /// Whether the group has removed the member whose data this is: it would refuse to start.
    boolean isRemoved(Path dataDirectory);

    /// Starts the node, returns when its ports are open, and says which member it is. It then runs
    /// until the process gets SIGTERM or halts. A refusal is an exception whose message is one line
    /// for the operator; the process ends after it.
    MemberId start(NodeConfig config) throws StartRefused, IOException, InterruptedException;
}
