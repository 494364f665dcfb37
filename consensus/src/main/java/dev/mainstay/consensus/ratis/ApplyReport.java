package dev.mainstay.consensus.ratis;

import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/// What a follower tells its leader for [FlowControl], in a field of its responses that Ratis does
/// not define.
///
/// @param backlogMillis see [ApplyBridge#applyMillis]
/// @param entryNanos see [ApplyTimer#entryNanos]
record ApplyReport(long backlogMillis, long entryNanos) {

    static final ApplyReport NO_BACKLOG = new ApplyReport(0, 0);

    private static final int NUMBER = 2_010;

    /// A shorter backlog slows nobody.
    static final long BACKLOG_MILLIS_MIN = 100;

    /// A follower that applies faster keeps up with a leader, and reports only a backlog.
    private static final long ENTRY_NANOS_MIN = 1_000_000;

    static ApplyReport of(AppendEntriesReplyProto reply) {
        var values = reply.getUnknownFields().getField(NUMBER).getVarintList();
        return values.size() < 2 ? NO_BACKLOG : new ApplyReport(values.get(0), values.get(1));
    }

    AppendEntriesReplyProto addTo(AppendEntriesReplyProto reply) {
        if (backlogMillis < BACKLOG_MILLIS_MIN && entryNanos < ENTRY_NANOS_MIN) {
            return reply;
        }
        var field =
                UnknownFieldSet.Field.newBuilder().addVarint(backlogMillis).addVarint(entryNanos);
        var fields = UnknownFieldSet.newBuilder().addField(NUMBER, field.build());
        return reply.toBuilder().mergeUnknownFields(fields.build()).build();
    }
}
