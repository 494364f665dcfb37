package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;

/// The log indexes up to which a member has the committed entries.
///
/// @param flushed the last index on its disk
/// @param applied the last index that its queries see
/// @param stored the last index that it has applied; above `applied` while replay is paused
/// @param pressure see [dev.mainstay.statemachine.Store#pressure]
public record MemberProgress(long flushed, long applied, long stored, double pressure) {

    public static final MemberProgress NONE = new MemberProgress(-1, -1, -1, 0);

    /// Supplies this member's progress.
    @FunctionalInterface
    public interface Local {
        /// Waits briefly until both indexes are reached, and returns the progress at that time.
        MemberProgress await(long flushed, long applied);
    }

    /// Returns this progress for a member whose queries see no more than `index`.
    public MemberProgress showing(long index) {
        return new MemberProgress(flushed, Math.min(applied, index), stored, pressure);
    }

    public MemberProgress withPressure(double now) {
        return new MemberProgress(flushed, applied, stored, now);
    }

    byte[] encode() {
        return new ByteSink(32)
                .int64(flushed)
                .int64(applied)
                .int64(stored)
                .int64(Double.doubleToLongBits(pressure))
                .toByteArray();
    }

    static MemberProgress decode(ByteSource in) {
        return new MemberProgress(
                in.int64(), in.int64(), in.int64(), Double.longBitsToDouble(in.int64()));
    }
}
