package dev.mainstay.consensus;

/// A leader has told this member to stand for election.
///
/// @param term the one that it is to stand for
/// @param isPassedOn that leader had just been elected with much to apply, and never took a write
public record LeadershipOffer(long term, boolean isPassedOn) {

    public static final LeadershipOffer NONE = new LeadershipOffer(0, false);

    /// Whether a leader that served has chosen this member for that term.
    public boolean isSwitchoverTo(long leadingTerm) {
        return term == leadingTerm && !isPassedOn;
    }
}
