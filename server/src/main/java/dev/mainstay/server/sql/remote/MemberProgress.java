package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;

/// The log indexes up to which a member has the committed entries.
///
/// @param flushed the last index on its disk
/// @param applied the last index that its queries see
public record MemberProgress(long flushed, long applied) {

    public static final MemberProgress NONE = new MemberProgress(-1, -1);

    /// Supplies this member's progress.
    @FunctionalInterface
    public interface Local {
        /// Waits briefly until both indexes are reached, and returns the progress at that time.
        MemberProgress await(long flushed, long applied);
    }

    byte[] encode() {
        return new ByteSink(16).int64(flushed).int64(applied).toByteArray();
    }

    static MemberProgress decode(ByteSource in) {
        return new MemberProgress(in.int64(), in.int64());
    }
}
