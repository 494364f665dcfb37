package dev.mainstay.server.cli.start;

import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.folder.EpochClaims.YieldTo;
import dev.mainstay.server.backup.NextEpoch;
import dev.mainstay.server.cli.terminal.CommandFailure;
import dev.mainstay.server.cli.terminal.Terminal;
import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.server.config.FileErrors;
import dev.mainstay.server.group.ArchiveFork;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epoch.Cause;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options by which an operator says what a restored or recovered cluster is for.
public final class IntentOptions {

    @Option(
            names = "--copy",
            description = "The new cluster is only a copy, and never stops or fences the original.")
    private boolean isCopy;

    @Option(
            names = "--replace",
            description =
                    "The new cluster takes the database over, and fences every other cluster of it"
                            + " through the archive.")
    private boolean isReplacement;

    @Option(
            names = "--force",
            description =
                    "With --replace: go on if the archive is lost or read-only. Keep the old nodes"
                            + " stopped, because nothing may fence them.")
    private boolean isForced;

    public boolean isReplacement() {
        return isReplacement;
    }

    /// Refuses options that are missing, or contradict each other or the node's settings.
    public void check(ArchiveAccess access) throws CommandFailure {
        if (!isCopy && !isReplacement) {
            throw new CommandFailure(
                    "say what the new cluster is for: --replace takes the original's place and"
                            + " stops it, and --copy runs beside it");
        }
        if (isReplacement && (isCopy || access.isTrial())) {
            throw new CommandFailure(
                    "--replace cannot be combined with "
                            + (isCopy ? "--copy" : "archive.trial = true"));
        }
        if (isForced && isCopy) {
            throw new CommandFailure("--force needs --replace");
        }
    }

    /// @param url the archive that is restored; null for a backup, whose state names its archive
    /// @param node where the new cluster will run, for messages
    public NextEpoch ofRestore(@Nullable String url, ArchiveAccess access, String node)
            throws CommandFailure {
        return next(new Takeover(Cause.REPLACEMENT, url, access, node, isForced));
    }

    NextEpoch ofRecovery(ArchiveAccess access, String node) throws CommandFailure {
        return next(new Takeover(Cause.RECOVERY, null, access, node, isForced));
    }

    private NextEpoch next(Takeover takeover) throws CommandFailure {
        check(takeover.access);
        return isCopy ? NextEpoch.ofNewDatabase(Cause.COPY) : takeover;
    }

    /// Continues the state's database in its next epoch, which is claimed if there is an archive.
    private record Takeover(
            Cause cause, @Nullable String url, ArchiveAccess access, String node, boolean isForced)
            implements NextEpoch {

        @Override
        public Epochs after(ReadView state, long parent) throws IOException {
            var own = Epochs.of(state);
            var next = NextEpoch.unclaimed(cause, state, parent);
            var wanted =
                    new EpochClaim(
                            next.number(),
                            cause,
                            new SecureRandom().nextLong() | 1,
                            next.rank(),
                            0,
                            node);
            var claim = claim(url == null ? ArchiveFork.url(state) : url, parent, own, wanted);
            if (claim == null) {
                // The state may be older than the claims, which would later fence the new cluster.
                return NextEpoch.ofNewDatabase(cause).after(state, parent);
            }
            return own.withDatabase(own.databaseId(parent))
                    .then(
                            new Epoch(
                                    claim.number(),
                                    cause,
                                    claim.holder(),
                                    parent,
                                    claim.rank(),
                                    next.fork(),
                                    0));
        }

        /// Returns null if the archive cannot be used, and the operator has accepted that.
        private @Nullable EpochClaim claim(
                String archive, long parent, Epochs own, EpochClaim wanted) throws IOException {
            if (archive.isEmpty()) {
                Terminal.print(
                        "The data name no archive, so only old nodes that reach the new cluster"
                                + " will stop.");
                return wanted;
            }
            try {
                var claim =
                        EpochClaims.call(
                                        archive,
                                        access,
                                        parent,
                                        own,
                                        claims -> claims.claimNext(wanted, YieldTo.NOBODY))
                                .await(EpochClaims.TIMEOUT);
                Terminal.print("Claimed epoch %d in %s.".formatted(claim.number(), archive));
                Terminal.print(
                        "The new cluster lacks whatever the old one has committed after these"
                                + " data.");
                explainEffect(
                        EpochClaims.call(
                                archive, access, parent, own, EpochClaims::describeUnfenced));
                return claim;
            } catch (EpochClaims.TakenException e) {
                throw new IOException(
                        "another cluster has just taken over: %s. Nothing was changed. To fence it, repeat the command"
                                .formatted(e.getMessage()),
                        e);
            } catch (IOException e) {
                if (isForced) {
                    Terminal.print(
                            "Cannot claim an epoch: %s. Only old nodes that reach the new cluster will stop."
                                    .formatted(FileErrors.of(e)));
                    return null;
                }
                throw new IOException(
                        "cannot claim an epoch: %s. If the archive is lost or read-only, add --force, and keep the old nodes stopped"
                                .formatted(FileErrors.of(e)),
                        e);
            }
        }

        private static void explainEffect(BoundedCall<List<String>> call) {
            try {
                var unfenced = call.await(EpochClaims.TIMEOUT);
                unfenced.forEach(Terminal::print);
                if (unfenced.isEmpty()) {
                    Terminal.print("Old nodes that read this archive fence themselves.");
                }
            } catch (IOException e) {
                Terminal.print(
                        "It is not known which clusters the claim fences: " + FileErrors.of(e));
            }
        }
    }
}
