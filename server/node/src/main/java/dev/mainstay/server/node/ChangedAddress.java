package dev.mainstay.server.node;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.config.MemberAddresses;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the journal what to do if this member listens at another Raft address than its group
/// knows. Only a leader can change an address, so the advice depends on whether there is one. Used
/// by one thread at a time.
final class ChangedAddress {

    private static final Logger LOG = LoggerFactory.getLogger(ChangedAddress.class);

    private final NodeReplication node;

    /// Leaves time for an election, and for an update that this member has not received yet.
    private final Deadline firstAdvice = Deadline.in(Duration.ofSeconds(5));

    private @Nullable String given;

    ChangedAddress(NodeReplication node) {
        this.node = node;
    }

    void check() {
        var own = MemberAddresses.member(node.identity.member(), node.config);
        var known = node.gateway.membership().find(own.id()).orElse(own);
        if (known.raftAddress().equals(own.raftAddress()) || !firstAdvice.hasPassed()) {
            return;
        }
        var advice = advice(own);
        if (!advice.equals(given)) {
            given = advice;
            LOG.warn(
                    "the others look for this member at {}, and it listens at {}: {}",
                    known.raftAddress(),
                    own.raftAddress(),
                    advice);
        }
    }

    private String advice(Member own) {
        var endpoint = findEndpoint(own);
        if (endpoint != null) {
            return "etcdctl member update %s --peer-urls=http://%s --endpoints=%s"
                    .formatted(
                            HexFormat.of().toHexDigits(own.id().number()),
                            own.raftAddress(),
                            endpoint.grpcAddress());
        }
        return "only a leader can change that, and none answers. Start the members that have kept"
                + " their addresses. If they are no majority, stop all members, and run mainstay"
                + " recover --config FILE on each. Answer yes only on the one with the highest"
                + " term, then the highest index: it has every commit. The others then join it"
                + " with empty data directories, as the command says";
    }

    /// Returns a member that can change addresses now, or null. A leader cannot reach a moved
    /// follower, so that is usually another member.
    private @Nullable Member findEndpoint(Member own) {
        if (node.gateway.isStandbyCluster() || node.log.leadingTerm() != 0) {
            return own;
        }
        return node.gateway.membership().voters().stream()
                .filter(voter -> !voter.id().equals(own.id()))
                .filter(voter ->
                        node.probe(voter).filter(probe -> probe.state().isLive()).isPresent())
                .findFirst()
                .orElse(null);
    }
}
