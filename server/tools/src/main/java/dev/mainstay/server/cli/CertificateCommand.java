package dev.mainstay.server.cli;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Issues a certificate for a client on another machine, or revokes one.
@Command(
        name = "certificate",
        mixinStandardHelpOptions = true,
        description = {
            "Issues a client certificate: writes NAME.crt, NAME.key and ca.crt.",
            "With --revoke it revokes a client's or a node's certificate."
        })
final class CertificateCommand implements Callable<Integer> {

    @Parameters(
            paramLabel = "NAME",
            arity = "0..1",
            description = "The user that the certificate identifies.")
    private @Nullable String name;

    @Option(
            names = "--revoke",
            paramLabel = "CRT",
            description =
                    "The certificate to revoke. This cannot be undone. The data"
                            + " directory has copies in tls/issued.")
    private @Nullable Path revoked;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The node.conf of a member on this machine.")
    private Path file = Path.of("");

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = ".",
            description = "Folder for the three files (default: the current folder).")
    private Path folder = Path.of("");

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException {
        if (name != null && revoked == null) {
            make(name);
        } else if (name == null && revoked != null) {
            var whose = TokenCommand.authority(file).revoke(revoked);
            Terminal.print(
                    "revoked: this certificate of %s. This node tells the others, once it runs and has a leader."
                            .formatted(whose));
        } else {
            throw new CommandFailure("certificate needs either a client's NAME or --revoke CRT");
        }
        return 0;
    }

    private void make(String name) throws CommandFailure, BadConfig, IOException {
        if (!name.matches("[A-Za-z0-9_@][A-Za-z0-9_@.-]{0,62}") || name.startsWith("join-")) {
            throw new CommandFailure("a client's name has 1 to 63 letters, digits, _, @, . or -");
        }
        var authority = TokenCommand.authority(file);
        try {
            authority.issueForClient(name, folder);
        } catch (FileAlreadyExistsException e) {
            throw new CommandFailure(e.getFile() + " exists already");
        }
    }
}
