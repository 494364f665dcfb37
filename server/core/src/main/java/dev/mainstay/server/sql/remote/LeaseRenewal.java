package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.command.TxnId;
import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;

/// The fields of [LinkProtocol.Op#LEASE].
///
/// Release 0.5 also exchanges whether the node lags: the request ends with a flag, and the reply
/// with a revision. This build sends constants for both, and reads neither.
///
/// @param member the sender's name
/// @param received how many messages of the stream the sender has got
record LeaseRenewal(TxnId lease, String member, long term, long received) {

    /// @param isGranted whether the leader has confirmed its term
    /// @param isRevoked whether the node loses its locks for being slow. Only release 0.5 says so
    ///   here; this build ends the stream with [LinkProtocol#TOO_SLOW]
    /// @param received how many messages of the stream the leader has got
    record Reply(boolean isGranted, boolean isRevoked, long received) {

        byte[] encode() {
            var out = new ByteSink(24).int8(isGranted ? 1 : 0).int8(isRevoked ? 1 : 0);
            return out.varint(received).int64(0).toByteArray();
        }

        static Reply read(ByteSource in) {
            return new Reply(in.flag(), in.flag(), in.varint());
        }
    }

    void write(ByteSink out) {
        out.int64(lease.high()).int64(lease.low());
        out.text(member).int64(term).varint(received).int8(1);
    }

    static LeaseRenewal read(ByteSource in) {
        var lease = new TxnId(in.int64(), in.int64());
        return new LeaseRenewal(lease, in.text(), in.int64(), in.varint());
    }
}
