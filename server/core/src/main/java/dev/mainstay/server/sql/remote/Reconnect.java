package dev.mainstay.server.sql.remote;

import dev.mainstay.server.sql.remote.LinkProtocol.Op;
import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import org.jspecify.annotations.Nullable;

/// The first message of a call that continues an earlier call's stream.
///
/// @param lease names the stream
/// @param attempt grows with each call, so that a delayed call replaces no later one
/// @param firstRequest the number of the message that follows this one
/// @param firstResponse the number of the first message that the sender lacks
record Reconnect(TxnId lease, long attempt, long firstRequest, long firstResponse) {

    byte[] encode() {
        var out = new ByteSink(48).varint(0).int8(Op.RECONNECT.letter);
        out.int64(lease.high()).int64(lease.low());
        return out.varint(attempt).varint(firstRequest).varint(firstResponse).toByteArray();
    }

    /// Returns null for any other message.
    static @Nullable Reconnect decode(byte[] message) {
        var in = new ByteSource(message);
        return in.varint() == 0 && in.int8() == Op.RECONNECT.letter
                ? new Reconnect(
                        new TxnId(in.int64(), in.int64()), in.varint(), in.varint(), in.varint())
                : null;
    }
}
