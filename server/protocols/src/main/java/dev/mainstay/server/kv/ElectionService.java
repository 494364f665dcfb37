package dev.mainstay.server.kv;

import dev.mainstay.client.proto.CampaignRequest;
import dev.mainstay.client.proto.CampaignResponse;
import dev.mainstay.client.proto.ElectionGrpc;
import dev.mainstay.client.proto.LeaderKey;
import dev.mainstay.client.proto.LeaderRequest;
import dev.mainstay.client.proto.LeaderResponse;
import dev.mainstay.client.proto.ProclaimRequest;
import dev.mainstay.client.proto.ProclaimResponse;
import dev.mainstay.client.proto.ResignRequest;
import dev.mainstay.client.proto.ResignResponse;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.statemachine.mvcc.Key;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Arrays;

/// etcd's Election service: the election recipe of its client library, run by the server.
///
/// Campaigns and observers wait on virtual threads of their own; the rest runs on the event loop.
final class ElectionService extends ElectionGrpc.ElectionImplBase {

    private final Gateway gateway;
    private final ResponseHeaders headers;
    private final KvWrites writes;
    private final KvReads reads;
    private final LockRecipes recipes;

    ElectionService(
            Gateway gateway,
            ResponseHeaders headers,
            KvWrites writes,
            KvReads reads,
            LockRecipes recipes) {
        this.gateway = gateway;
        this.headers = headers;
        this.writes = writes;
        this.reads = reads;
        this.recipes = recipes;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> observer) {
        WaitingCall.start(observer, () -> campaign(request));
    }

    private CampaignResponse campaign(CampaignRequest request)
            throws Rejection, InterruptedException {
        long lease = recipes.lease(request.getLease());
        var etcdKey = LockRecipes.contender(request.getName(), lease);
        var key = KvRequests.key(etcdKey);
        var value = request.getValue().toByteArray();
        var joined = recipes.join(key, value, lease);
        long created = awaitTurn(request, key, value, lease);
        return CampaignResponse.newBuilder()
                .setHeader(headers.at(joined.revision()))
                .setLeader(
                        LeaderKey.newBuilder()
                                .setName(request.getName())
                                .setKey(etcdKey)
                                .setRev(created)
                                .setLease(lease))
                .build();
    }

    /// Waits until the candidate leads. A candidate that gives up leaves the queue, or the
    /// candidates behind it would wait for it.
    private long awaitTurn(CampaignRequest request, Key key, byte[] value, long lease)
            throws Rejection, InterruptedException {
        boolean leads = false;
        try {
            long created = updateValue(key, value, lease);
            var own = recipes.awaitTurn(LockRecipes.contenders(request.getName()), key);
            if (own == null || own.version().createRevision() != created) {
                throw new Rejection(EtcdError.ELECTION_NOT_LEADER);
            }
            leads = true;
            return created;
        } finally {
            if (!leads) {
                recipes.leave(key);
            }
        }
    }

    /// Updates the candidate's value, which may differ from that of its earlier campaign, and
    /// returns the key's create revision.
    private long updateValue(Key key, byte[] value, long lease) throws Rejection {
        var own = recipes.find(key);
        if (own == null) {
            throw new Rejection(EtcdError.ELECTION_NOT_LEADER);
        }
        long created = own.version().createRevision();
        if (!Arrays.equals(own.version().value(), value)
                && !recipes.writeIfCreatedAt(key, created, LockRecipes.put(key, value, lease))
                        .branch()) {
            throw new Rejection(EtcdError.ELECTION_NOT_LEADER);
        }
        return created;
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var leader = checked(request.hasLeader(), request.getLeader());
            var key = KvRequests.key(leader.getKey());
            var put = LockRecipes.put(key, request.getValue().toByteArray(), leader.getLease());
            writes.write(
                    LockRecipes.ifCreatedAt(key, leader.getRev(), put),
                    written -> {
                        if (written.branch()) {
                            reply.send(
                                    ProclaimResponse.newBuilder()
                                            .setHeader(headers.at(written.revision()))
                                            .build());
                        } else {
                            reply.fail(EtcdError.ELECTION_NOT_LEADER);
                        }
                    },
                    reply::fail);
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    /// Resigning without leading is no error.
    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> observer) {
        var reply = UnaryReply.to(observer);
        try {
            var leader = checked(request.hasLeader(), request.getLeader());
            var key = KvRequests.key(leader.getKey());
            writes.write(
                    LockRecipes.ifCreatedAt(key, leader.getRev(), LockRecipes.delete(key)),
                    written ->
                            reply.send(
                                    ResignResponse.newBuilder()
                                            .setHeader(headers.at(written.revision()))
                                            .build()),
                    reply::fail);
        } catch (Rejection e) {
            reply.fail(e.error());
        }
    }

    private static LeaderKey checked(boolean isGiven, LeaderKey leader) throws Rejection {
        if (!isGiven) {
            throw new Rejection(EtcdError.MISSING_LEADER_KEY);
        }
        if (leader.getKey().isEmpty()) {
            throw new Rejection(EtcdError.EMPTY_KEY);
        }
        return leader;
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        reads.onView(
                false,
                UnaryReply.to(observer),
                view -> {
                    var first = LockRecipes.first(view, LockRecipes.contenders(request.getName()));
                    if (first == null) {
                        throw new Rejection(EtcdError.ELECTION_NO_LEADER);
                    }
                    return LeaderResponse.newBuilder()
                            .setHeader(headers.at(view.position().revision()))
                            .setKv(KvResponses.keyValue(first))
                            .build();
                });
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> observer) {
        new ElectionObserver(
                        gateway,
                        headers,
                        recipes,
                        LockRecipes.contenders(request.getName()),
                        (ServerCallStreamObserver<LeaderResponse>) observer)
                .start();
    }
}
