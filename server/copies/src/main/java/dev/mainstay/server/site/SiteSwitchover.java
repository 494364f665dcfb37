package dev.mainstay.server.site;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.server.follow.Probe;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.server.gateway.WriteFence;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;

/// A planned switch between the sites, run by a node of the standby. It loses nothing.
///
/// The standby catches up, has the primary's leader commit a fence, waits until it has applied the
/// fence itself, and is promoted. The old primary's nodes see a timeline that begins under their
/// own fence, and become its standby ([SiteWatch]). A failure before the promotion lifts the fence
/// again.
record SiteSwitchover(SiteNode node) {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL = Duration.ofMillis(10);

    Map<String, String> run() throws LogOperationException, IOException, InterruptedException {
        var promotion = new Promotion(node);
        promotion.survey();
        if (promotion.isUnderWay()) {
            return Map.of();
        }
        var site = SiteNode.addresses(node.gateway.membership());
        var fence = node.gateway.fence().stored();
        boolean isRepeated = fence.id() != 0;
        if (!isRepeated) {
            catchUp();
            fence = WriteFence.Value.to(site.getFirst());
        } else if (!site.contains(fence.target())) {
            throw SiteNode.refusal(
                    "the primary is fenced, because another site has taken over from it");
        }
        var leader = primaryLeader();
        Probe best;
        try {
            best = reach(fence, isRepeated, leader, promotion);
        } catch (LogOperationException e) {
            throw SiteNode.refusal(e.getMessage() + ". " + undo(fence));
        }
        var report = new HashMap<>(promotion.commit(best, true, false));
        report.put("old_primary", leader);
        return report;
    }

    /// Waits for the primary's newest commit while it still takes writes, so that they pause
    /// briefly.
    private void catchUp() throws LogOperationException, InterruptedException, IOException {
        var _ = primaryLeader();
        var ready = new ArrayBlockingQueue<Readiness>(1);
        node.gateway.whenStrict(Deadline.in(TIMEOUT), ready::add);
        if (!(ready.take() instanceof Readiness.Ready)) {
            throw SiteNode.refusal(
                    "the standby has not caught up with its primary. Nothing was changed");
        }
    }

    private String primaryLeader() throws LogOperationException, IOException {
        var state = node.probeSelf().state();
        return Optional.ofNullable(state.leader())
                .flatMap(state.primary()::find)
                .orElseThrow(() ->
                        SiteNode.refusal(
                                "the standby is not in touch with a leader of its primary. If the"
                                        + " primary is lost: mainstay site promote"))
                .grpcAddress();
    }

    /// Fences the primary, and returns the standby's most advanced node once that has the fence.
    private Probe reach(
            WriteFence.Value fence, boolean isRepeated, String leader, Promotion promotion)
            throws LogOperationException, IOException, InterruptedException {
        var request = new HashMap<>(arguments(fence));
        request.put("site", String.join(",", SiteNode.addresses(node.gateway.membership())));
        request.put("is_repeated", Boolean.toString(isRepeated));
        var _ = node.call(leader, "Fence", request, TIMEOUT);
        if (!Deadline.in(TIMEOUT).await(POLL, () -> node.gateway.fence().stored().equals(fence))) {
            throw SiteNode.refusal("the primary's last writes did not arrive");
        }
        var best = promotion.prepare();
        if (best.fence() != fence.id()) {
            promotion.cancel();
            throw SiteNode.refusal("the primary's fence was lifted meanwhile");
        }
        return best;
    }

    private static Map<String, String> arguments(WriteFence.Value fence) {
        return Map.of("id", Long.toString(fence.id()), "target", fence.target());
    }

    /// Lifts the fence, and returns what the operator must know. Another attempt may have promoted
    /// the site meanwhile, so the primary checks for that first.
    private String undo(WriteFence.Value fence) throws IOException {
        for (var address : SiteNode.addresses(node.probeSelf().state().primary())) {
            try {
                var _ = node.call(address, "Unfence", arguments(fence), TIMEOUT);
                return "The switch is undone, and the primary takes writes";
            } catch (LogOperationException _) {
                // Another member may reach the leader.
            }
        }
        return "The primary may be fenced: repeat the command, or run mainstay site resume there";
    }
}
