package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.MemberId;
import dev.mainstay.server.backup.InitialState;
import dev.mainstay.server.backup.NextEpoch;
import dev.mainstay.server.config.NodeConfig;
import java.nio.file.Path;

/// A [NodeStarter] that starts nothing, for commands that are only described and not run.
public final class NoNodes implements NodeStarter {

    @Override
    public void writeBootstrap(Path dataDirectory, BootstrapOptions bootstrap) {
        throw new AssertionError("no node is started here");
    }

    @Override
    public boolean isRemoved(Path dataDirectory) {
        throw new AssertionError("no node is started here");
    }

    @Override
    public Path restore(InitialState backup, Path dataDirectory, BootstrapOptions bootstrap) {
        throw new AssertionError("no node is started here");
    }

    @Override
    public boolean recover(
            Path dataDirectory, BootstrapOptions bootstrap, NextEpoch next, Consent consent) {
        throw new AssertionError("no node is started here");
    }

    @Override
    public MemberId start(NodeConfig config) {
        throw new AssertionError("no node is started here");
    }
}
