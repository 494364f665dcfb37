package dev.mainstay.server.cli.upgrade;

import static dev.mainstay.server.cli.upgrade.UpgradeItem.RELEASES;

import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.config.ConfigLoader;
import dev.mainstay.server.release.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Prints the steps of an upgrade that apply to a running cluster.
@Command(
        name = "upgrade-check",
        mixinStandardHelpOptions = true,
        description = {
            "Prints the steps of the upgrade to this version that apply to a cluster.",
            "It only reads. Exits with 3 if a database or a catalog could not be read."
        })
public final class UpgradeCheckCommand implements Callable<Integer> {
    private static final int INCOMPLETE = 3;

    @Spec private @Nullable CommandSpec spec;

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description =
                    "postgresql://USER@HOST:PORT. The default is PGHOST, PGPORT and PGUSER or else"
                            + " the local cluster. The password comes from PGPASSWORD, ~/.pgpass"
                            + " or a prompt.")
    private String address = "";

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "Connect to the SQL port of the node with this node.conf.")
    private @Nullable Path config;

    @Option(
            names = "--from",
            paramLabel = "VERSION",
            description = "The old release, such as 0.4. The default is the cluster's.")
    private @Nullable String from;

    @Option(names = "--all", description = "Print every step. With --from it needs no cluster.")
    private boolean isAll;

    @Override
    public Integer call() throws CommandFailure, BadConfig, IOException {
        var given = from == null ? null : release(from);
        if (given != null && isAll) {
            return print(given, new UpgradeReport(UpgradeItem.since(given)));
        }
        var cluster =
                new CheckedCluster(address, config == null ? null : ConfigLoader.load(config));
        try (var session = cluster.logIn()) {
            var release = given == null ? releaseOf(session) : given;
            var report = new UpgradeReport(UpgradeItem.since(release));
            if (!isAll) {
                report.check(cluster, session);
            }
            return print(release, report);
        } catch (SQLException e) {
            throw new CommandFailure(
                    UpgradeReport.reason(e) + " (--from VERSION --all needs no cluster)");
        }
    }

    private String release(String version) {
        var release = version.replaceFirst("^(\\d+\\.\\d+)\\.\\d+$", "$1");
        if (!RELEASES.contains(release)) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--from must be one of " + String.join(", ", RELEASES));
        }
        return release;
    }

    /// Finds the release by the format in use, so an unfinished upgrade counts as not made.
    private static String releaseOf(Connection session) throws SQLException, CommandFailure {
        var query = "SELECT greatest(min(cluster_format), 1) FROM ha.upgrade_status";
        int format = Integer.parseInt(CheckedCluster.column(session, query).getFirst());
        if (format > RELEASES.size()) {
            throw new CommandFailure(
                    "the cluster is already newer than %s: name the release that it came from with --from"
                            .formatted(RELEASES.getLast()));
        }
        return RELEASES.get(format - 1);
    }

    private int print(String release, UpgradeReport report) {
        Terminal.print("Upgrade from %s to %s".formatted(release, Build.CURRENT.version()));
        if (!isAll) {
            Terminal.print("[check yourself] marks what depends on your application or hosts.");
        }
        Terminal.print(
                "If a result has changed, check your data too: stored rows stay as they are.");
        report.print();
        return report.hasFailures() ? INCOMPLETE : 0;
    }
}
