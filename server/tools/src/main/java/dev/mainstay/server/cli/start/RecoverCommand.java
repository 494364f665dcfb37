package dev.mainstay.server.cli.start;

import dev.mainstay.consensus.Bootstrap;
import dev.mainstay.server.backup.BackupHeader;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.restore.MajorityRecovery.Survivor;
import dev.mainstay.server.security.CertificateAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Recovers from a lost majority, on the surviving node.
@Command(
        name = "recover",
        mixinStandardHelpOptions = true,
        description = {
            "Creates a new cluster from one node's data, after a majority" + " is lost for good.",
            "Stop the node first. If several nodes are left, choose the one"
                    + " with the highest term, then the highest log index. This"
                    + " command prints both before it asks for confirmation.",
            "For a cluster on this machine, use: mainstay cluster recover N."
        })
public final class RecoverCommand implements Callable<Integer> {

    private final NodeStarter starter;

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "The node's node.conf.")
    private Path file = Path.of("");

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean isAgreed;

    @Mixin private final IntentOptions intent = new IntentOptions();

    public RecoverCommand(NodeStarter starter) {
        this.starter = starter;
    }

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException {
        var config = ConfigLoader.load(file);
        if (config.group() != 0) {
            throw new CommandFailure(
                    "remove node.group from " + file + " first: the new cluster has another id");
        }
        if (!recover(starter, config, MemberAddresses.newNumber(), intent, isAgreed)) {
            return 1;
        }
        var token =
                CertificateAuthority.isIn(config.directory())
                        ? " --token TOKEN (mainstay token)"
                        : "";
        Terminal.print(
                "recovered; start it with: mainstay server --config %s%nThe others join it with empty data directories: mainstay server --config FILE --join %s%s"
                        .formatted(file, MemberAddresses.newMember(config).grpcAddress(), token));
        return 0;
    }

    /// Returns false, with nothing changed, if the operator declined.
    public static boolean recover(
            NodeStarter starter,
            NodeConfig config,
            long group,
            IntentOptions intent,
            boolean isAgreed)
            throws CommandFailure, IOException {
        var self = MemberAddresses.newMember(config);
        try (var _ = DirectoryLock.take(config.directory())) {
            boolean isDone =
                    starter.recover(
                            config.directory(),
                            new Bootstrap(self.id(), group, List.of(self)),
                            intent.ofRecovery(config.archive(), self.grpcAddress()),
                            survivor -> {
                                explain(config.name(), survivor);
                                return isAgreed || isConfirmed();
                            });
            // The authority's keys may have been lost with the other members.
            if (isDone
                    && CertificateAuthority.isIn(config.directory())
                    && OwnCertificates.createAuthority(config, true)) {
                Terminal.print(
                        "The keys of the authority were not here, so there is a new one. Clients need its %s."
                                .formatted(
                                        config.directory()
                                                .resolve(CertificateAuthority.FOLDER)
                                                .resolve("ca.crt")));
            }
            return isDone;
        }
    }

    private static void explain(String name, Survivor last) {
        Terminal.print(
                "The log of %s ends at index %d of term %d; its last change is of %s."
                        .formatted(
                                name, last.index(), last.term(), BackupHeader.time(last.micros())));
        Terminal.print("Writes that the other nodes have acknowledged after that are lost.");
        Terminal.print("Writes that were never acknowledged may have happened.");
        Terminal.print("The other nodes' data cannot be used any more: they begin empty.");
    }

    private static boolean isConfirmed() throws IOException {
        Terminal.print("Make a new cluster of it? Type yes:");
        var answer =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                        .readLine();
        if (answer != null && answer.strip().equalsIgnoreCase("yes")) {
            return true;
        }
        Terminal.print("Nothing was changed. To go on without a question: --yes.");
        return false;
    }
}
