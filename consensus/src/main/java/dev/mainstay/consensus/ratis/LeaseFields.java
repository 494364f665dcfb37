package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.lease.LeaseAnswer;
import dev.mainstay.consensus.lease.LeaseOffer;
import dev.mainstay.consensus.lease.Promises;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/// Carries the messages of read leases in a field that Ratis' messages do not define. Ratis ignores
/// the field. Only the messages of releases before 0.4 lack it.
final class LeaseFields {

    private static final int NUMBER = 2_000;

    private LeaseFields() {}

    static AppendEntriesRequestProto with(AppendEntriesRequestProto request, LeaseOffer offer) {
        return request.toBuilder().setUnknownFields(field(offer.encode())).build();
    }

    static AppendEntriesReplyProto with(AppendEntriesReplyProto reply, LeaseAnswer answer) {
        return reply.toBuilder().mergeUnknownFields(field(answer.encode())).build();
    }

    static RequestVoteReplyProto with(RequestVoteReplyProto vote, Promises promises) {
        return vote.toBuilder().setUnknownFields(field(promises.encode())).build();
    }

    static @Nullable LeaseOffer of(AppendEntriesRequestProto request) {
        return read(request, LeaseOffer::decode);
    }

    static @Nullable LeaseAnswer of(AppendEntriesReplyProto reply) {
        return read(reply, LeaseAnswer::decode);
    }

    static @Nullable Promises of(RequestVoteReplyProto vote) {
        return read(vote, Promises::decode);
    }

    private static UnknownFieldSet field(ByteBuffer bytes) {
        var field =
                UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(UnsafeByteOperations.unsafeWrap(bytes));
        return UnknownFieldSet.newBuilder().addField(NUMBER, field.build()).build();
    }

    private static <T> @Nullable T read(Message message, Function<ByteBuffer, T> decode) {
        var values = message.getUnknownFields().getField(NUMBER).getLengthDelimitedList();
        return values.isEmpty() ? null : decode.apply(values.getFirst().asReadOnlyByteBuffer());
    }
}
