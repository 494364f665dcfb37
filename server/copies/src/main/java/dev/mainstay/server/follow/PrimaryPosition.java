package dev.mainstay.server.follow;

import dev.mainstay.statemachine.mvcc.ByteSink;
import java.nio.ByteBuffer;

/// How far the cluster that commits the entries had come when a node last heard of it.
///
/// @param committed the last index that was committed there
/// @param lsn the LSN of the member that sent the entries
/// @param micros when that was so, by that member's clock; 0 if nothing was ever heard
public record PrimaryPosition(long committed, long lsn, long micros) {

    public static final PrimaryPosition UNKNOWN = new PrimaryPosition(-1, 0, 0);

    void writeTo(ByteSink out) {
        out.int64(committed).int64(lsn).int64(micros);
    }

    static PrimaryPosition read(ByteBuffer in) {
        return new PrimaryPosition(in.getLong(), in.getLong(), in.getLong());
    }
}
