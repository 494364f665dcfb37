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

/// The epoch of a promotion, which the most advanced node claims before it appends the
/// [PromotionEntry].
///
/// A site must be able to take over although the archive was lost with its primary. Its leader then
/// makes the claim when the archive is back.
///
/// @param failure why the archive lacks the claim; empty if it has the claim or needs none
record PromotionClaim(EpochClaim claim, String failure) {

    /// Begins the refusal of a promotion that has changed nothing.
    static final String TAKEN = "another cluster has taken over";

    static PromotionClaim make(
            SiteNode node, Membership site, long term, boolean isPlanned, boolean isForced)
            throws LogOperationException {
        // A trial rehearses a promotion beside the real primary.
        boolean isTrial = node.config.archive().isTrial() && !isPlanned;
        var wanted =
                new EpochClaim(
                        Epochs.of(node.gateway.store()).number() + 1,
                        Epoch.Cause.PROMOTION,
                        isTrial ? 0 : holder(site),
                        term,
                        node.address());
        var unforced = isPlanned ? YieldTo.CLAIMS : YieldTo.ANY_SUCCESSOR;
        var call =
                isTrial
                        ? null
                        : node.callClaims(claims ->
                                claims.claimNext(wanted, isForced ? YieldTo.NOBODY : unforced));
        try {
            var got = call == null ? wanted : call.await();
            // The claim of an earlier attempt may have a lower term.
            return new PromotionClaim(
                    new EpochClaim(
                            got.number(),
                            got.cause(),
                            got.holder(),
                            Math.max(term, got.rank()),
                            got.node()),
                    "");
        } catch (EpochClaims.TakenException e) {
            throw SiteNode.refusal(
                    "%s: %s. This site stays a standby: see mainstay site follow. To fence that cluster instead: mainstay site promote --force"
                            .formatted(TAKEN, e.getMessage()));
        } catch (IOException e) {
            return new PromotionClaim(wanted, String.valueOf(e.getMessage()));
        }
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
