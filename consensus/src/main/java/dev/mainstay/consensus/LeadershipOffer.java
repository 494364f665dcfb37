package dev.mainstay.consensus;

/// A leader's request that this member start an election, which is Raft's TimeoutNow.
///
/// @param term the term to campaign for
/// @param isPassedOn whether the sender was an interim leader, just elected with a large apply
///   backlog, that never accepted a write
public record LeadershipOffer(long term, boolean isPassedOn) {

    public static final LeadershipOffer NONE = new LeadershipOffer(0, false);

    /// Returns whether a serving leader chose this member to lead `leadingTerm`.
    public boolean isSwitchoverTo(long leadingTerm) {
        return term == leadingTerm && !isPassedOn;
    }
}
