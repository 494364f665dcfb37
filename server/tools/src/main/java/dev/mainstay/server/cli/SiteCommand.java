package dev.mainstay.server.cli;

import dev.mainstay.server.cli.remote.NodeReport;
import dev.mainstay.server.cli.start.StandbySource;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.HelpCommand;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.BadConfig;
import dev.mainstay.server.follow.ArchiveSource;
import dev.mainstay.support.LsnText;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The subcommands of `mainstay site`. Each asks one node of a cluster, which does the work, and
/// then waits until the cluster serves in its new role.
@Command(
        name = "site",
        mixinStandardHelpOptions = true,
        subcommands = HelpCommand.class,
        synopsisSubcommandLabel = "VERB",
        description = "Promotes a standby cluster, and switches between two sites.")
final class SiteCommand {

    private static final Duration OLD_PRIMARY_WAIT = Duration.ofSeconds(30);

    @Command(
            name = "status",
            mixinStandardHelpOptions = true,
            description = {
                "Prints the cluster's role and how far it has come.",
                "Exits with 3 if the cluster is fenced, has no leader, or has lost touch with its"
                        + " primary."
            })
    int status(@Mixin SiteTarget target) throws CommandFailure, BadConfig {
        var status = target.call("Status", Map.of());
        Terminal.print(
                "role         %s, timeline %s"
                        .formatted(status.get("role"), status.get("timeline")));
        Terminal.print("last commit  " + position(status, ""));
        var warning = status.getOrDefault("archive_warning", "");
        boolean isLive = SiteTarget.is(status, "is_live") && warning.isEmpty();
        if ("standby".equals(status.get("role"))) {
            var waiting = SiteTarget.is(status, "is_copying") ? "copying" : "out of touch";
            Terminal.print(
                    "follows      %s (%s)"
                            .formatted(status.get("sources"), isLive ? "streaming" : waiting));
            if (!warning.isEmpty()) {
                Terminal.print("warning      this site " + warning);
            }
            if (number(status, "primary_micros") != 0) {
                Terminal.print(
                        "primary      %s, %d bytes ahead"
                                .formatted(position(status, "primary_"), behind(status)));
            }
        } else {
            var standbys = status.getOrDefault("standbys", "");
            Terminal.print("standbys     " + (standbys.isEmpty() ? "none" : standbys));
        }
        if (status.containsKey("epoch")) {
            Terminal.print(
                    "epoch        %s of the database %s"
                            .formatted(status.get("epoch"), status.get("database")));
        }
        boolean isFenced = "fenced".equals(status.get("role"));
        if (isFenced) {
            Terminal.print(
"""
This cluster takes no writes. ha.health says who has taken over.
To make it the standby of a promoted site: mainstay site follow ADDRESS_OR_ARCHIVE
If no other cluster has taken over: mainstay site resume\
""");
        }
        return isLive && !isFenced ? 0 : NodeReport.DEGRADED;
    }

    @Command(
            name = "promote",
            mixinStandardHelpOptions = true,
            description =
                    "Makes a standby cluster a primary, after its primary is lost. Says what may be"
                            + " lost.")
    int promote(
            @Mixin SiteTarget target,
            @Option(
                            names = "--force",
                            description =
                                    "Promote although the primary is alive, another cluster has"
                                            + " taken over, or the archive has not been read to its"
                                            + " end.")
                    boolean isForced)
            throws CommandFailure, BadConfig, InterruptedException {
        finishPromotion(
                target, target.call("Promote", Map.of("force", Boolean.toString(isForced))));
        return 0;
    }

    @Command(
            name = "switchover",
            mixinStandardHelpOptions = true,
            description =
                    "Makes a standby cluster the primary, and its primary the standby. Loses"
                            + " nothing.")
    int switchOver(@Mixin SiteTarget target)
            throws CommandFailure, BadConfig, InterruptedException {
        var report = target.call("Switchover", Map.of());
        finishPromotion(target, report);
        var old = report.get("old_primary");
        if (old == null) {
            return 0;
        }
        if (target.await(
                        status ->
                                List.of(status.getOrDefault("standbys", "").split(",", -1))
                                        .contains(old),
                        OLD_PRIMARY_WAIT)
                == null) {
            Terminal.print(
                    "The old primary is fenced, and becomes the standby as soon as it reaches this"
                            + " site.");
            return NodeReport.DEGRADED;
        }
        Terminal.print("The old primary follows as a standby.");
        return 0;
    }

    private static void finishPromotion(SiteTarget target, Map<String, String> report)
            throws CommandFailure, BadConfig, InterruptedException {
        if (report.isEmpty()) {
            Terminal.print("The cluster was promoted before.");
        } else {
            Terminal.print(
                    "Promotes from %s. Its last commit: %s."
                            .formatted(report.get("node"), position(report, "")));
            Terminal.print(losses(report));
            if (!report.getOrDefault("unclaimed", "").isEmpty()) {
                Terminal.print(
                        "The epoch is claimed when the archive can be written (%s). Until then, keep the old primary stopped."
                                .formatted(report.get("unclaimed")));
            }
            if (!report.getOrDefault("unread", "").isEmpty()) {
                Terminal.print(
                        "Commits of the primary may be missing: %s."
                                .formatted(report.get("unread")));
            }
        }
        var status = target.awaitRole("primary");
        Terminal.print(
                "The cluster is the primary, on timeline %s.".formatted(status.get("timeline")));
    }

    static String losses(Map<String, String> report) {
        if (SiteTarget.is(report, "is_lossless")) {
            return "Nothing is lost: the primary had stopped taking writes.";
        }
        if (number(report, "primary_micros") == 0) {
            return "May be lost: whatever the primary committed after that. Its own position is not"
                    + " known.";
        }
        return "The primary was last heard of at %s.%nMay be lost: %d bytes up to there, and whatever it committed later."
                .formatted(position(report, "primary_"), behind(report));
    }

    @Command(
            name = "follow",
            mixinStandardHelpOptions = true,
            description = {
                "Makes an old primary the standby of the new one, or points a standby at another"
                        + " primary.",
                "A node whose data have diverged saves them as a backup in its data directory, and"
                        + " takes a copy."
            })
    int follow(
            @Mixin SiteTarget target,
            @Parameters(
                            paramLabel = "PRIMARY",
                            description =
                                    "gRPC addresses of the primary's nodes, separated by commas, or"
                                            + " the URL of its archive.")
                    String primary,
            @Option(
                            names = "--force",
                            description =
                                    "Follow although that cluster has not taken over from this"
                                            + " one.")
                    boolean isForced)
            throws CommandFailure, BadConfig, InterruptedException {
        var sources =
                ArchiveSource.isArchive(primary)
                        ? primary
                        : String.join(",", StandbySource.addresses(primary));
        var _ =
                target.call(
                        "Follow", Map.of("sources", sources, "force", Boolean.toString(isForced)));
        var status = target.awaitRole("standby");
        Terminal.print(
                "The cluster is a standby, on timeline %s.".formatted(status.get("timeline")));
        if (!status.getOrDefault("diverged", "").isEmpty()) {
            Terminal.print("Its diverged data are kept in " + status.get("diverged"));
        }
        return 0;
    }

    @Command(
            name = "resume",
            mixinStandardHelpOptions = true,
            description = "Lets a fenced primary take writes again, after a switchover has failed.")
    int resume(
            @Mixin SiteTarget target,
            @Option(
                            names = "--force",
                            description =
                                    "Resume although standby nodes do not answer, and fence a"
                                        + " cluster that has claimed the database in the archive.")
                    boolean isForced)
            throws CommandFailure, BadConfig {
        var _ = target.call("Resume", Map.of("force", Boolean.toString(isForced)));
        Terminal.print("The cluster takes writes.");
        if (isForced) {
            Terminal.print("It lacks whatever another cluster has committed since a takeover.");
        }
        return 0;
    }

    @Command(
            name = "forget",
            mixinStandardHelpOptions = true,
            description = "Makes a primary stop watching a standby node that is gone for good.")
    int forget(
            @Mixin SiteTarget target,
            @Parameters(
                            paramLabel = "HOST:PORT",
                            description = "As mainstay site status prints it.")
                    String address)
            throws CommandFailure, BadConfig {
        var _ = target.call("Forget", Map.of("address", address));
        return 0;
    }

    private static long number(Map<String, String> fields, String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }

    private static long behind(Map<String, String> fields) {
        return Math.max(0, number(fields, "primary_lsn") - number(fields, "lsn"));
    }

    private static String position(Map<String, String> fields, String prefix) {
        long lsn = number(fields, prefix + "lsn");
        var time = Instant.ofEpochMilli(number(fields, prefix + "micros") / 1_000);
        return "%s, LSN %s".formatted(time, LsnText.of(lsn));
    }
}
