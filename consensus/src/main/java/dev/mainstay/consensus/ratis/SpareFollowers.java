package dev.mainstay.consensus.ratis;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.protocol.RaftPeerId;

/// The voters that a leader does not need for its majority at present. Thread-safe.
///
/// A request costs both members about the same whatever it carries, and a sync of the log. So a
/// spare follower gets its entries in batches. A follower becomes spare when it acknowledges an
/// entry that is committed already, and stops being spare as soon as a commit has waited for it. A
/// wrong choice delays one commit by the pause between two batches, and changes no quorum.
final class SpareFollowers {

    /// After this many batches a follower competes again, in case it has become the faster one.
    static final int BATCHES_MAX = 50;

    /// The number of batches of each spare follower. Guarded by `this`.
    private final Map<RaftPeerId, Integer> batches = new HashMap<>();

    /// Records a voter's acknowledgement, and returns whether the voter is spare now.
    ///
    /// @param wasCommitted whether the request's first entry was committed without this voter
    /// @param voters the number of voters, the leader included
    synchronized boolean acknowledged(RaftPeerId voter, boolean wasCommitted, int voters) {
        int count = Objects.requireNonNullElse(batches.remove(voter), 0);
        boolean isSpare = wasCommitted && count < BATCHES_MAX && batches.size() < (voters - 1) / 2;
        if (isSpare) {
            batches.put(voter, count + 1);
        }
        return isSpare;
    }

    synchronized void remove(RaftPeerId voter) {
        batches.remove(voter);
    }
}
