package dev.mainstay.server.site;

import com.google.common.hash.Hashing;
import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.server.archive.folder.EpochClaims.YieldTo;
import dev.mainstay.server.group.Epoch;
import dev.mainstay.server.group.Epochs;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// The epoch of a promotion, which the most advanced node claims before it appends the
/// [PromotionEntry].
///
/// A site must be able to take over although the archive was lost with its primary. Its leader then
/// makes the claim when the archive is back.
///
/// @param failure why the archive lacks the claim; empty if it has the claim or needs none
record PromotionClaim(EpochClaim claim, boolean isStored, String failure) {

    /// Begins the refusal of a promotion that has changed nothing.
    static final String TAKEN = "another cluster has taken over";

    static PromotionClaim make(
            SiteNode node,
            Membership site,
            long term,
            long rivalEpoch,
            boolean isPlanned,
            boolean isForced)
            throws LogOperationException {
        // A trial rehearses a promotion beside the real primary.
        boolean isTrial = node.config.archive().isTrial() && !isPlanned;
        var wanted =
                new EpochClaim(
                        Math.max(Epochs.of(node.gateway.store()).number(), rivalEpoch) + 1,
                        Epoch.Cause.PROMOTION,
                        isTrial ? 0 : holder(site),
                        term,
                        node.cluster,
                        node.address());
        var unforced = isPlanned ? YieldTo.CLAIMS : YieldTo.ANY_SUCCESSOR;
        // If the archive can only be read, the epoch must still be above the claims there.
        var next = new AtomicReference<>(wanted);
        EpochClaims.Work<EpochClaim> work =
                claims -> {
                    var found = claims.findNext(wanted, isForced ? YieldTo.NOBODY : unforced);
                    // The claim of an earlier attempt may have a lower term.
                    next.set(found.with(found.number(), Math.max(term, found.rank())));
                    return claims.create(found);
                };
        var call = isTrial ? null : node.callClaims(work);
        if (call == null) {
            return new PromotionClaim(wanted, false, "");
        }
        var failure = "";
        try {
            var _ = call.await(EpochClaims.TIMEOUT);
        } catch (EpochClaims.TakenException e) {
            throw SiteNode.refusal(
                    "%s, so this site stays a standby: %s. To fence that cluster instead: mainstay site promote --force"
                            .formatted(TAKEN, e.withAdvice()));
        } catch (IOException e) {
            failure = String.valueOf(e.getMessage());
        }
        return new PromotionClaim(Objects.requireNonNull(next.get()), failure.isEmpty(), failure);
    }

    /// Returns the same holder for all attempts of a site, because any one of them may get the
    /// majority.
    private static long holder(Membership site) {
        var voters =
                site.voters().stream()
                        .map(voter -> voter.id() + " " + voter.grpcAddress())
                        .sorted()
                        .toList();
        return Hashing.sha256().hashUnencodedChars(String.join(" ", voters)).asLong() | 1;
    }
}
