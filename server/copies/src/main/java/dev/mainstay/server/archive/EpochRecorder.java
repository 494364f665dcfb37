package dev.mainstay.server.archive;

import dev.mainstay.server.archive.folder.ArchiveFolder;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.folder.TimelineEpoch;
import dev.mainstay.server.archive.store.ArchiveFiles;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.security.SecureRandom;

/// Brings the archive and the cluster's [Epochs] into agreement. Belongs to the [LeaderArchiver]'s
/// thread.
record EpochRecorder(Gateway gateway, ArchiveState state) {

    private EpochClaims claims(ArchiveFiles files) {
        return new EpochClaims(files, gateway.clusterId(), Epochs.of(gateway.store()));
    }

    /// Fails if the cluster may not begin a timeline. A cluster that was created empty under the id
    /// of an earlier one gets a database id of its own, so that neither fences the other.
    void prepareTimeline(ArchiveFiles files) throws IOException {
        var claims = claims(files);
        if (claims.own().equals(Epochs.NONE)
                && state.status().timeline().isEmpty()
                && isIdInUse(claims)) {
            state.publish(Epochs.NONE.withDatabase(new SecureRandom().nextLong() | 1));
        } else {
            claims.requireNoSuccessor();
        }
    }

    private static boolean isIdInUse(EpochClaims claims) throws IOException {
        try {
            for (var timeline : ArchiveFolder.all(claims.files())) {
                if (timeline.clusterId() == claims.cluster() && !timeline.backups().isEmpty()) {
                    return true;
                }
            }
        } catch (IOException e) {
            // A directory is created with its first timeline.
            if (!claims.files().isDirectory()) {
                throw e;
            }
        }
        return claims.highest().isPresent();
    }

    /// Claims the cluster's epoch if its command could not reach this archive, and records the
    /// epoch in the timeline. Stores the claim of a `site resume`, which was made while the state
    /// could not change.
    void record(ArchiveFolder timeline) throws IOException {
        var claims = claims(timeline.files());
        var own = claims.own();
        var highest = claims.highest().orElse(null);
        if (highest != null && highest.supersedes(own)) {
            throw new IOException(highest.describe());
        }
        long claimed = highest == null ? 0 : highest.number();
        if (claimed > own.number()) {
            var fork = Epoch.forkAfter(gateway.store().position());
            own =
                    own.then(
                            new Epoch(
                                    claimed,
                                    Epoch.Cause.RESUMPTION,
                                    own.holder(),
                                    claims.cluster(),
                                    0,
                                    fork,
                                    0));
        } else if (claimed < own.number() && own.isClaimed()) {
            var epoch = own.all().getLast();
            var node = gateway.membership().voters().getFirst().grpcAddress();
            highest =
                    claims.create(
                            new EpochClaim(
                                    epoch.number(),
                                    epoch.cause(),
                                    epoch.holder(),
                                    epoch.rank(),
                                    claims.cluster(),
                                    node));
        }
        if (highest != null
                && highest.holder() == own.holder()
                && highest.number() == own.number()
                && !own.holdsClaim()) {
            state.publish(own.withClaimStored());
        }
        TimelineEpoch.of(own, claims.cluster()).write(timeline);
    }
}
