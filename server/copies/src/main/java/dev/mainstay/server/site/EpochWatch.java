package dev.mainstay.server.site;

import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.archive.folder.EpochClaims;
import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fences a primary when its archive has the claim of a higher epoch. One thread at a time calls
/// [#check].
///
/// Followers look too, because their leader may lack the archive. An archive that cannot be read
/// fences nobody: commits never depend on it.
public final class EpochWatch {

    private static final Logger LOG = LoggerFactory.getLogger(EpochWatch.class);
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final Duration FOLLOWER_PAUSE = Duration.ofSeconds(10);

    private static final Duration START_WAIT = Duration.ofSeconds(5);

    private final SiteNode node;

    /// The last call. No other begins while it hangs.
    private @Nullable BoundedCall<Optional<EpochClaim>> call;

    /// Volatile: written by [#check].
    private volatile List<String> reasons = List.of();

    public EpochWatch(SiteNode node) {
        this.node = node;
    }

    public Duration pause() {
        return node.gateway.status().isLeader() || node.gateway.isFenced() ? PAUSE : FOLLOWER_PAUSE;
    }

    /// Returns why the cluster is fenced and what to do, for `ha.health`. Does not block.
    public List<String> problems() {
        return node.gateway.isFenced() ? reasons : List.of();
    }

    /// Looks once before the node's ports open, so that an old primary that returns takes no write.
    public void checkAtStart() {
        check(START_WAIT);
    }

    /// Makes this node refuse writes if it finds a successor. [SiteWatch] then stores the fence.
    public void check() {
        if (node.pulled == null) {
            check(EpochClaims.TIMEOUT);
        } else if (call == null && node.gateway.isStandbyCluster()) {
            // The first use of S3 in a process takes seconds. A promotion would spend them on its
            // claim, and each node again before it opens its ports, while no site takes writes.
            call = node.callClaims(EpochClaims::successor);
        }
    }

    private void check(Duration timeout) {
        if (node.pulled != null || (call != null && !call.isDone())) {
            return;
        }
        // Under a fence, `site resume` may outdate the answer before it arrives.
        boolean wasFenced = node.gateway.isFenced();
        call = node.callClaims(EpochClaims::successor);
        try {
            var found =
                    call == null
                            ? List.<String>of()
                            : call.await(timeout).stream().map(this::explain).toList();
            var fence = node.gateway.fence();
            if (!found.equals(reasons) && fence.stored().target().isEmpty()) {
                found.forEach(reason -> LOG.warn("takes no more writes: {}", reason));
            }
            reasons = found;
            if (!found.isEmpty() && !wasFenced) {
                fence.setSuperseded(true);
            }
        } catch (IOException e) {
            // The archiver reports an archive that is down.
            LOG.debug("the archive's claims are read later", e);
        }
    }

    private String explain(EpochClaim claim) {
        return withWayBack(claim.describe() + ". " + claim.adviceFor(node.cluster));
    }

    static String withWayBack(String reason) {
        return reason
                + ". To go on here instead, stop that cluster, and run: mainstay site resume"
                + " --force";
    }
}
