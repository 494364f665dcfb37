package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.lease.LeaseOffer;
import dev.mainstay.support.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.LoggerFactory;

/// Keeps the log from members of the releases before 0.5, which would apply entries by the wrong
/// rules. Such a member must not even get a heartbeat, or it would forward its clients' writes.
/// Thread-safe.
final class ReleaseCheck {

    static final String TOO_OLD =
            "the member runs a release before 0.5, and must be started with this version";

    /// The term of a request that only asks for the release. A supported member answers it without
    /// a header. An older member passes it to Ratis, which rejects the term and changes nothing.
    static final long NO_TERM = -1;

    /// An old member writes each request to its journal.
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final Set<RaftPeerId> supported = ConcurrentHashMap.newKeySet();
    private final Map<RaftPeerId, Deadline> refused = new ConcurrentHashMap<>();

    /// Fails unless the follower is known to run a supported release, or shows that now.
    void require(RaftGroupMemberId self, RaftPeerId follower, MemberConnection connection)
            throws IOException {
        if (supported.contains(follower)) {
            return;
        }
        var nextCheck = refused.get(follower);
        if (nextCheck != null && !nextCheck.hasPassed()) {
            throw new IOException(TOO_OLD);
        }
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(self.getGroupId()))
                        .setRequestorId(self.getPeerId().toByteString())
                        .setReplyId(follower.toByteString());
        var empty =
                AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(header)
                        .setLeaderTerm(NO_TERM);
        var request = LeaseFields.with(empty.build(), LeaseOffer.NONE);
        if (connection.ask(request, AppendEntriesReplyProto.parser()).hasServerReply()) {
            if (refused.put(follower, Deadline.in(PAUSE)) == null) {
                LoggerFactory.getLogger(ReleaseCheck.class)
                        .warn("{} is left out: {}", follower, TOO_OLD);
            }
            throw new IOException(TOO_OLD);
        }
        supported.add(follower);
    }
}
