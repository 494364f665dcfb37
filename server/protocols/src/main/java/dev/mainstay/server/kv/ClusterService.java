package dev.mainstay.server.kv;

import dev.mainstay.client.proto.ClusterGrpc;
import dev.mainstay.client.proto.Member;
import dev.mainstay.client.proto.MemberAddRequest;
import dev.mainstay.client.proto.MemberAddResponse;
import dev.mainstay.client.proto.MemberListRequest;
import dev.mainstay.client.proto.MemberListResponse;
import dev.mainstay.client.proto.MemberPromoteRequest;
import dev.mainstay.client.proto.MemberPromoteResponse;
import dev.mainstay.client.proto.MemberRemoveRequest;
import dev.mainstay.client.proto.MemberRemoveResponse;
import dev.mainstay.client.proto.MemberUpdateRequest;
import dev.mainstay.client.proto.MemberUpdateResponse;
import dev.mainstay.server.gateway.Members;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// etcd's Cluster service, on top of [Members].
///
/// Lists are read on a storage thread. Each change waits on its own virtual thread.
final class ClusterService extends ClusterGrpc.ClusterImplBase {

    private final boolean isEncrypted;
    private final Members members;
    private final ResponseHeaders headers;
    private final KvReads reads;
    private final Duration timeout;

    /// @param isEncrypted whether members are reached over TLS
    ClusterService(
            Members members,
            ResponseHeaders headers,
            KvReads reads,
            Duration timeout,
            boolean isEncrypted) {
        this.isEncrypted = isEncrypted;
        this.members = members;
        this.headers = headers;
        this.reads = reads;
        this.timeout = timeout;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> observer) {
        // Announced members are read from the store, and so possibly from disk.
        reads.onView(
                !request.getLinearizable(),
                UnaryReply.to(observer),
                _ ->
                        MemberListResponse.newBuilder()
                                .setHeader(headers.withoutRevision())
                                .addAllMembers(list())
                                .build());
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    var urls = PeerUrls.checked(request.getPeerURLsList());
                    refuseKnown(urls, 0);
                    if (request.getIsLearner()) {
                        refuseSecondLearner();
                    }
                    var added = members.announce(urls, request.getIsLearner());
                    return MemberAddResponse.newBuilder()
                            .setHeader(headers.withoutRevision())
                            .setMember(toMember(added))
                            .addAllMembers(list())
                            .build();
                });
    }

    @Override
    public void memberRemove(
            MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    require(request.getID());
                    members.remove(request.getID(), timeout);
                    return MemberRemoveResponse.newBuilder()
                            .setHeader(headers.withoutRevision())
                            .addAllMembers(list())
                            .build();
                });
    }

    @Override
    public void memberUpdate(
            MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    var urls = PeerUrls.checked(request.getPeerURLsList());
                    require(request.getID());
                    refuseKnown(urls, request.getID());
                    members.update(request.getID(), urls);
                    return MemberUpdateResponse.newBuilder()
                            .setHeader(headers.withoutRevision())
                            .addAllMembers(list())
                            .build();
                });
    }

    @Override
    public void memberPromote(
            MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> observer) {
        WaitingCall.start(
                observer,
                () -> {
                    require(request.getID());
                    if (!isLearner(request.getID())) {
                        throw new Rejection(EtcdError.MEMBER_NOT_LEARNER);
                    }
                    members.promote(request.getID(), timeout);
                    return MemberPromoteResponse.newBuilder()
                            .setHeader(headers.withoutRevision())
                            .addAllMembers(list())
                            .build();
                });
    }

    private boolean isLearner(long number) {
        return members.list().stream().anyMatch(m -> m.number() == number && m.isReplica());
    }

    /// Allows only one learner, as etcd does. Replicas added through SQL are not limited.
    private void refuseSecondLearner() throws Rejection {
        if (members.list().stream().anyMatch(Members.MemberView::isReplica)) {
            throw new Rejection(EtcdError.TOO_MANY_LEARNERS);
        }
    }

    private void require(long number) throws Rejection {
        if (!find(number)) {
            throw new Rejection(EtcdError.MEMBER_NOT_FOUND);
        }
    }

    private boolean find(long number) {
        for (var member : members.list()) {
            if (member.number() == number) {
                return true;
            }
        }
        return false;
    }

    /// Refuses peer URLs that belong to a member other than `except`, which is 0 for none.
    private void refuseKnown(List<String> urls, long except) throws Rejection {
        for (var member : members.list()) {
            if (member.number() != except && member.peerUrls().stream().anyMatch(urls::contains)) {
                throw new Rejection(EtcdError.PEER_URLS_EXIST);
            }
        }
    }

    private List<Member> list() {
        var list = new ArrayList<Member>();
        for (var member : members.list()) {
            list.add(toMember(member));
        }
        return list;
    }

    /// Returns a member's URLs with the scheme that clients must use. Announced members keep the
    /// URLs that they were given.
    private List<String> shown(Members.MemberView view, List<String> urls) {
        return isEncrypted && view.member() != null
                ? urls.stream().map(url -> url.replaceFirst("^http:", "https:")).toList()
                : urls;
    }

    private Member toMember(Members.MemberView view) {
        return Member.newBuilder()
                .setID(view.number())
                .setName(view.name())
                .addAllPeerURLs(shown(view, view.peerUrls()))
                .addAllClientURLs(shown(view, view.clientUrls()))
                .setIsLearner(view.isReplica())
                .build();
    }
}
