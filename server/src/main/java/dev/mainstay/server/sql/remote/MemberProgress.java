package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;

/// Up to where a member has what is committed, by log index.
///
/// @param flushed on its disk
/// @param applied shown by its queries
public record MemberProgress(long flushed, long applied) {

    public static final MemberProgress NONE = new MemberProgress(-1, -1);

    /// That of this member.
    @FunctionalInterface
    public interface Local {
        /// Waits for a while until both are reached; answers where it is then.
        MemberProgress await(long flushed, long applied);
    }

    byte[] encode() {
        return new ByteSink(16).int64(flushed).int64(applied).toByteArray();
    }

    static MemberProgress decode(ByteSource in) {
        return new MemberProgress(in.int64(), in.int64());
    }
}
