package dev.mainstay.server.sql.remote;

import dev.mainstay.statemachine.mvcc.ByteSink;
import dev.mainstay.statemachine.mvcc.ByteSource;
import org.jspecify.annotations.Nullable;

/// The fields that follow the lease's id in [LinkProtocol.Op#LEASE]. Release 0.4 neither sends nor
/// reads them, and replies with one byte.
///
/// @param member the sender's name
/// @param received how many messages of the stream the sender has got
/// @param isBehind whether the sender has yet to apply the revision of the last reply
record LeaseRenewal(String member, long term, long received, boolean isBehind) {

    /// @param isGranted whether the leader has confirmed its term
    /// @param isEvicted whether the node must give up its locks, because its lag delays others
    /// @param received how many messages of the stream the leader has got
    /// @param revision the newest that the leader has applied
    record Reply(boolean isGranted, boolean isEvicted, long received, long revision) {

        byte[] encode() {
            var out = new ByteSink(24).int8(isGranted ? 1 : 0).int8(isEvicted ? 1 : 0);
            return out.varint(received).int64(revision).toByteArray();
        }

        /// Returns null for the reply of release 0.4.
        static @Nullable Reply read(ByteSource in) {
            return in.remaining() == 1
                    ? null
                    : new Reply(in.flag(), in.flag(), in.varint(), in.int64());
        }
    }

    void write(ByteSink out) {
        out.text(member).int64(term).varint(received).int8(isBehind ? 1 : 0);
    }

    /// Returns null for a request of release 0.4.
    static @Nullable LeaseRenewal read(ByteSource in) {
        return in.remaining() == 0
                ? null
                : new LeaseRenewal(in.text(), in.int64(), in.varint(), in.flag());
    }
}
