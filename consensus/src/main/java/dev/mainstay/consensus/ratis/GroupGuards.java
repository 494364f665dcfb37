package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.MemberId;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ProtoUtils;

/// Routes requests to the [GroupGuard] of their group. A guard is created at the first request,
/// when its group exists. The messages of read leases are taken from the requests here, and added
/// to the responses. Thread-safe.
final class GroupGuards implements PeerRequests {

    private final RaftServer server;
    private final MainstayRpc.Hooks hooks;
    private final ConcurrentMap<RaftGroupId, GroupGuard> guards = new ConcurrentHashMap<>();

    /// Members that were connected and no longer are.
    private final Set<RaftPeerId> absent = ConcurrentHashMap.newKeySet();

    GroupGuards(RaftServer server, MainstayRpc.Hooks hooks) {
        this.server = server;
        this.hooks = hooks;
    }

    private GroupGuard of(RaftRpcRequestProto request) throws IOException {
        var group = ProtoUtils.toRaftGroupId(request.getRaftGroupId());
        var known = guards.get(group);
        if (known != null) {
            return known;
        }
        var division = server.getDivision(group);
        return guards.computeIfAbsent(group, _ -> newGuard(division));
    }

    private GroupGuard newGuard(RaftServer.Division division) {
        var dead = new DeadLeaderDetector(division, absent::contains);
        return new GroupGuard(PeerRequests.toRatis(server), division, hooks, dead);
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
            throws IOException {
        var guard = of(request.getServerRequest());
        var offer = LeaseFields.of(request);
        if (offer == null) {
            throw new IOException(ReleaseCheck.TOO_OLD);
        }
        var leases = hooks.leases();
        if (request.getLeaderTerm() == ReleaseCheck.NO_TERM) {
            var empty = AppendEntriesReplyProto.getDefaultInstance();
            return CompletableFuture.completedFuture(LeaseFields.with(empty, leases.answer()));
        }
        leases.received(request.getLeaderTerm(), offer);
        return append(guard, request).thenApply(reply -> LeaseFields.with(reply, leases.answer()));
    }

    private CompletableFuture<AppendEntriesReplyProto> append(
            GroupGuard guard, AppendEntriesRequestProto request) {
        hooks.leaderHeard(request.getLeaderTerm());
        return guard.append(request)
                .thenApply(reply -> {
                    if (reply.getResult() == AppendEntriesReplyProto.AppendResult.INCONSISTENCY) {
                        hooks.appendRefused(request);
                    }
                    return reply;
                });
    }

    @Override
    public RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        var vote = of(request.getServerRequest()).vote(request);
        return LeaseFields.with(vote, hooks.leases().promises());
    }

    @Override
    public RequestVoteReplyProto campaign(
            RequestVoteRequestProto request, Callable<RequestVoteReplyProto> send)
            throws IOException {
        var answer = of(request.getServerRequest()).campaign(request, send);
        if (!request.getPreVote()) {
            recordPromises(request, answer);
        }
        boolean isBehind = answer.getTerm() > request.getCandidateTerm();
        if (isBehind || (request.getPreVote() && answer.getServerReply().getSuccess())) {
            termMayRise();
        }
        return answer;
    }

    private void recordPromises(RequestVoteRequestProto request, RequestVoteReplyProto vote) {
        var promises = LeaseFields.of(vote);
        long term = request.getCandidateTerm();
        if (promises != null && vote.getTerm() >= term) {
            var voter = MemberId.parse(request.getServerRequest().getReplyId().toStringUtf8());
            hooks.leases().voted(term, voter, promises);
        }
    }

    @Override
    public void connected(MemberId member) {
        if (!absent.isEmpty()) {
            absent.remove(RatisTypes.peerId(member));
        }
    }

    @Override
    public void disconnected(MemberId member) {
        var gone = RatisTypes.peerId(member);
        absent.add(gone);
        guards.values().forEach(guard -> guard.disconnected(gone));
    }

    @Override
    public void offered(LeadershipOffer offer) {
        hooks.offered(offer);
    }

    @Override
    public void awaitWrites() {
        guards.values().forEach(GroupGuard::awaitWrites);
    }

    @Override
    public long term() {
        return hooks.term();
    }

    @Override
    public byte[] report() {
        return hooks.report();
    }

    @Override
    public void termMayRise() {
        hooks.makeRoom();
    }

    @Override
    public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request)
            throws IOException {
        hooks.leaderHeard(request.getLeaderTerm());
        return of(request.getServerRequest()).install(request);
    }
}
