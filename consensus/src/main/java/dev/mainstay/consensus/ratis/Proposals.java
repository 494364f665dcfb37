package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Footprint;
import dev.mainstay.consensus.GroupCommit;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.ProposalFailure;
import dev.mainstay.consensus.ProposalFailure.Reason;
import dev.mainstay.consensus.ProposalFailure.Refused;
import dev.mainstay.consensus.ProposalFailure.Unknown;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/// Submits entries to Ratis and tracks their results. [#append] runs on the proposer thread;
/// results arrive on Ratis' threads.
///
/// `NotLeaderException` does not say whether an entry is in the log. Ratis throws it before the
/// append, but also at step-down for appended entries that may commit later. So each proposal has a
/// flag, which is set under Ratis' log lock when the entry is appended. Without the flag the entry
/// is certainly not in the log; with it the result is unknown.
final class Proposals implements GroupCommit.Appender {

    private static final class Proposal {

        private final GroupCommit.EntryCallback callback;

        /// Written under Ratis' lock, read by the thread that delivers the result.
        private volatile boolean isAppended;

        Proposal(GroupCommit.EntryCallback callback) {
            this.callback = callback;
        }
    }

    private final Supplier<@Nullable RatisServer> current;
    private final Refusals refusals;
    private final AtomicLong calls = new AtomicLong();
    private final ConcurrentMap<Long, Proposal> pending = new ConcurrentHashMap<>();

    /// Supplies the reason, if any, why this member refuses proposals regardless of its role.
    interface Refusals {

        @Nullable Reason reason(Footprint footprint);
    }

    Proposals(Supplier<@Nullable RatisServer> current, Refusals refusals) {
        this.current = current;
        this.refusals = refusals;
    }

    @Override
    public @Nullable Refused refusal(Footprint footprint) {
        var reason = refusals.reason(footprint);
        if (reason != null) {
            return new Refused(reason, null);
        }
        var server = current.get();
        if (server == null || !server.isRunning()) {
            return new Refused(Reason.NOT_LEADER, null);
        }
        var info = server.division().getInfo();
        if (info.isLeader() && info.isLeaderReady()) {
            return null;
        }
        return new Refused(Reason.NOT_LEADER, info.isLeader() ? null : server.leaderId());
    }

    @Override
    public long term() {
        var server = current.get();
        return server == null ? -1 : server.term();
    }

    @Override
    public long intervalNanos() {
        var server = current.get();
        if (server == null || !server.division().getInfo().isLeader()) {
            return 0;
        }
        long committed = server.division().getRaftLog().getLastCommittedIndex();
        return ApplyBridge.of(server.division()).flowControl().intervalNanos(committed);
    }

    @Override
    public void append(byte[] entry, GroupCommit.EntryCallback callback) {
        var server = current.get();
        if (server == null) {
            callback.lost(new Refused(Reason.NOT_LEADER, null));
            return;
        }
        long call = calls.incrementAndGet();
        pending.put(call, new Proposal(callback));
        try {
            var _ =
                    server.submit(request(server, call, entry))
                            .whenComplete((reply, failure) -> settle(call, reply, failure));
        } catch (IOException | RuntimeException e) {
            settle(call, null, e);
        }
    }

    private static RaftClientRequest request(RatisServer server, long call, byte[] entry) {
        return RaftClientRequest.newBuilder()
                .setClientId(server.client)
                .setServerId(server.peerId)
                .setGroupId(server.groupId)
                .setCallId(call)
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                .setType(RaftClientRequest.writeRequestType())
                .build();
    }

    /// See [MemberEvents#appended].
    void appended(RaftClientRequest request) {
        var proposal = pending.get(request.getCallId());
        if (proposal != null) {
            proposal.isAppended = true;
            proposal.callback.placed();
        }
    }

    /// See [MemberEvents#committed].
    void committed(RaftClientRequest request) {
        var proposal = pending.get(request.getCallId());
        if (proposal != null) {
            proposal.callback.committed();
        }
    }

    /// See [MemberEvents#applied]. Ratis' own success reply may never come, because a leader that
    /// steps down fails even applied entries.
    void applied(RaftClientRequest request) {
        var proposal = pending.remove(request.getCallId());
        if (proposal != null) {
            proposal.callback.applied();
        }
    }

    private void settle(long call, @Nullable RaftClientReply reply, @Nullable Throwable failure) {
        var proposal = pending.remove(call);
        if (proposal == null) {
            return;
        }
        var cause = failure == null && reply != null ? reply.getException() : failure;
        proposal.callback.lost(lost(proposal.isAppended, cause));
    }

    private ProposalFailure lost(boolean isAppended, @Nullable Throwable failure) {
        var cause = failure instanceof CompletionException ? failure.getCause() : failure;
        var closing = refusals.reason(Footprint.FREES) == Reason.SHUTTING_DOWN;
        var reason =
                cause instanceof ResourceUnavailableException
                        ? Reason.QUEUE_FULL
                        : closing ? Reason.SHUTTING_DOWN : Reason.NOT_LEADER;
        return isAppended ? new Unknown(reason) : new Refused(reason, suggested(cause));
    }

    private static @Nullable MemberId suggested(@Nullable Throwable cause) {
        var leader =
                cause instanceof NotLeaderException notLeader
                        ? notLeader.getSuggestedLeader()
                        : null;
        return leader == null ? null : RatisTypes.memberId(leader.getId());
    }
}
