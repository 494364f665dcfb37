package dev.mainstay.server.archive;

/// What the [ScheduledVerifier] has last found in a timeline. It is stored as JSON, so the names of
/// the fields are frozen.
///
/// @param member the name of the member that made the last attempt; empty if there was none
/// @param successMicros when the timeline was last found whole; 0 for never
/// @param problem why the last attempt failed; empty if it succeeded
/// @param spoiledIndex no base backup up to this log index leads to the newest state
record VerificationStatus(
        String timeline, String member, long successMicros, String problem, long spoiledIndex) {

    static final long NONE_SPOILED = -1;

    static VerificationStatus blank(String timeline) {
        return new VerificationStatus(timeline, "", 0, "", NONE_SPOILED);
    }

    VerificationStatus with(String newMember, String newProblem, long newSpoiledIndex) {
        return new VerificationStatus(
                timeline, newMember, successMicros, newProblem, newSpoiledIndex);
    }
}
