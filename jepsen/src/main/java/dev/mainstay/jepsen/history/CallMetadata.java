package dev.mainstay.jepsen.history;

/// The metadata of a call.
///
/// @param node the node that the call was sent to, such as `n2`; empty for any node
/// @param mode a read's mode: `strict`, `session`, `bounded:500` (milliseconds) or `local`; empty
///   for writes
/// @param revision the revision of the response, or of the state that was read; 0 if unknown
/// @param term the term of the response; 0 if unknown
/// @param attempts how often the call is known to have been sent; at least 1
public record CallMetadata(String node, String mode, long revision, long term, int attempts) {

    public static final CallMetadata NOTHING = new CallMetadata("", "", 0, 0, 1);

    public static CallMetadata node(String node) {
        return new CallMetadata(node, "", 0, 0, 1);
    }

    public CallMetadata withMode(String newMode) {
        return new CallMetadata(node, newMode, revision, term, attempts);
    }

    public CallMetadata at(long newRevision, long newTerm) {
        return new CallMetadata(node, mode, newRevision, newTerm, attempts);
    }
}
