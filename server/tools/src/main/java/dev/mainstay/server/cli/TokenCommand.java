package dev.mainstay.server.cli;

import dev.mainstay.server.cli.start.OwnCertificates;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.security.CertificateAuthority;
import dev.mainstay.server.security.JoinToken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Prints a token with which a new host can join the cluster of a local node.
@Command(
        name = "token",
        mixinStandardHelpOptions = true,
        description = {
            "Prints a token with which one new host can join within an hour.",
            "On that host, run: mainstay server --config FILE --join" + " HOST:PORT --token TOKEN"
        })
final class TokenCommand implements Callable<Integer> {

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The node.conf of a member on this machine.")
    private Path file = Path.of("");

    @Option(
            names = "--new",
            description =
                    "First create a certificate authority, for a cluster that has"
                            + " none. Then restart this node, and restart each other node"
                            + " with --join and a token.")
    private boolean isNew;

    @Option(
            names = "--rotate",
            description =
                    "First replace the certificate authority, if its keys may have"
                            + " been stolen. The old one stays trusted until you remove it"
                            + " from tls/ca.crt and tls/clients.crt.")
    private boolean isRotating;

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException {
        if (isRotating) {
            var _ = authority(file);
            var _ = CertificateAuthority.create(ConfigLoader.load(file).directory());
        } else if (isNew) {
            OwnCertificates.createAuthority(ConfigLoader.load(file), true);
        }
        Terminal.print(authority(file).token(JoinToken.LIFE).text());
        return 0;
    }

    static CertificateAuthority authority(Path file) throws CommandFailure, BadConfig, IOException {
        var directory = ConfigLoader.load(file).directory();
        if (!CertificateAuthority.isIn(directory)) {
            throw new CommandFailure(
                    "%s has no authority of its own: its node is still starting for the first time (try again), has certificates from elsewhere, or has none"
                            .formatted(directory));
        }
        var authority = CertificateAuthority.open(directory);
        if (!authority.hasKeys()) {
            throw new CommandFailure(
                    "%s has no keys of the cluster's authority yet: run this on another member. If no member has them: mainstay token --new"
                            .formatted(directory));
        }
        return authority;
    }
}
