package dev.mainstay.sql.sequence;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;

/// Consecutive values of a sequence, which the leader has given to one statement.
///
/// @param ticket names the range when its unused values are given back
record SequenceRange(long first, int count, long ticket) {

    byte[] encode() {
        return new ByteSink(20).int64(first).int32(count).int64(ticket).toByteArray();
    }

    static SequenceRange decode(byte[] bytes) {
        var in = new ByteSource(bytes);
        return new SequenceRange(in.int64(), in.int32(), in.int64());
    }
}
