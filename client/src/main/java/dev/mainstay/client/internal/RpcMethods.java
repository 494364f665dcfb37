package dev.mainstay.client.internal;

import dev.mainstay.client.internal.RpcMethod.Repeat;
import dev.mainstay.client.internal.RpcMethod.Route;
import dev.mainstay.client.proto.AdminGrpc;
import dev.mainstay.client.proto.ChangeMembersRequest;
import dev.mainstay.client.proto.ChangeMembersResponse;
import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.CommitResponse;
import dev.mainstay.client.proto.CompactionRequest;
import dev.mainstay.client.proto.CompactionResponse;
import dev.mainstay.client.proto.DigestRequest;
import dev.mainstay.client.proto.DigestResponse;
import dev.mainstay.client.proto.HashKVRequest;
import dev.mainstay.client.proto.HashKVResponse;
import dev.mainstay.client.proto.KVGrpc;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseGrantResponse;
import dev.mainstay.client.proto.LeaseGrpc;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseKeepAliveResponse;
import dev.mainstay.client.proto.LeaseLeasesRequest;
import dev.mainstay.client.proto.LeaseLeasesResponse;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.client.proto.LeaseRevokeResponse;
import dev.mainstay.client.proto.LeaseTimeToLiveRequest;
import dev.mainstay.client.proto.LeaseTimeToLiveResponse;
import dev.mainstay.client.proto.MaintenanceGrpc;
import dev.mainstay.client.proto.MembersRequest;
import dev.mainstay.client.proto.MembersResponse;
import dev.mainstay.client.proto.OutcomeRequest;
import dev.mainstay.client.proto.OutcomeResponse;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.ReadResponse;
import dev.mainstay.client.proto.StatusRequest;
import dev.mainstay.client.proto.StatusResponse;
import dev.mainstay.client.proto.StoreGrpc;
import dev.mainstay.client.proto.TransferRequest;
import dev.mainstay.client.proto.TransferResponse;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.TxnResponse;
import java.util.function.UnaryOperator;

/// All gRPC methods that the SDK calls, with their retry policies.
public final class RpcMethods {

    public static final RpcMethod<ReadRequest, ReadResponse> READ =
            RpcMethod.of(StoreGrpc.getReadMethod(), Route.HOME, Repeat.ALWAYS);

    /// Only for transactions that write nothing.
    public static final RpcMethod<TxnRequest, TxnResponse> READ_ONLY_TXN =
            RpcMethod.of(KVGrpc.getTxnMethod(), Route.HOME, Repeat.ALWAYS);

    /// Safe to repeat because of its transaction id.
    public static final RpcMethod<CommitRequest, CommitResponse> COMMIT =
            new RpcMethod<>(
                    StoreGrpc.getCommitMethod(),
                    Route.LEADER,
                    Repeat.ALWAYS,
                    false,
                    first -> first.toBuilder().setRepeatedAttempt(true).build());

    public static final RpcMethod<OutcomeRequest, OutcomeResponse> OUTCOME =
            RpcMethod.of(StoreGrpc.getOutcomeMethod(), Route.LEADER, Repeat.ALWAYS);

    /// Safe to repeat because the client chooses the lease's id.
    public static final RpcMethod<LeaseGrantRequest, LeaseGrantResponse> GRANT =
            RpcMethod.of(LeaseGrpc.getLeaseGrantMethod(), Route.LEADER, Repeat.ALWAYS);

    public static final RpcMethod<LeaseRevokeRequest, LeaseRevokeResponse> REVOKE =
            RpcMethod.of(LeaseGrpc.getLeaseRevokeMethod(), Route.LEADER, Repeat.ALWAYS);

    public static final RpcMethod<LeaseKeepAliveRequest, LeaseKeepAliveResponse> KEEP_ALIVE =
            RpcMethod.of(LeaseGrpc.getLeaseKeepAliveMethod(), Route.LEADER, Repeat.ALWAYS);

    public static final RpcMethod<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse> TIME_TO_LIVE =
            RpcMethod.of(LeaseGrpc.getLeaseTimeToLiveMethod(), Route.LEADER, Repeat.ALWAYS);

    public static final RpcMethod<LeaseLeasesRequest, LeaseLeasesResponse> LEASES =
            RpcMethod.of(LeaseGrpc.getLeaseLeasesMethod(), Route.HOME, Repeat.ALWAYS);

    public static final RpcMethod<CompactionRequest, CompactionResponse> COMPACT =
            RpcMethod.of(KVGrpc.getCompactMethod(), Route.LEADER, Repeat.ALWAYS);

    public static final RpcMethod<MembersRequest, MembersResponse> MEMBERS =
            RpcMethod.of(AdminGrpc.getMembersMethod(), Route.HOME, Repeat.ALWAYS);

    /// A single attempt at one node, for the router's discovery.
    static final RpcMethod<MembersRequest, MembersResponse> MEMBERS_ONCE =
            RpcMethod.of(AdminGrpc.getMembersMethod(), Route.HOME, Repeat.NEVER);

    public static final RpcMethod<TransferRequest, TransferResponse> TRANSFER =
            RpcMethod.of(AdminGrpc.getTransferMethod(), Route.LEADER, Repeat.IF_REFUSED);

    public static final RpcMethod<ChangeMembersRequest, ChangeMembersResponse> CHANGE_MEMBERS =
            RpcMethod.of(AdminGrpc.getChangeMembersMethod(), Route.LEADER, Repeat.IF_REFUSED);

    public static final RpcMethod<DigestRequest, DigestResponse> DIGEST =
            new RpcMethod<>(
                    AdminGrpc.getDigestMethod(),
                    Route.HOME,
                    Repeat.ALWAYS,
                    true,
                    UnaryOperator.identity());

    public static final RpcMethod<StatusRequest, StatusResponse> STATUS =
            RpcMethod.of(MaintenanceGrpc.getStatusMethod(), Route.HOME, Repeat.ALWAYS);

    public static final RpcMethod<HashKVRequest, HashKVResponse> HASH_KV =
            new RpcMethod<>(
                    MaintenanceGrpc.getHashKVMethod(),
                    Route.HOME,
                    Repeat.ALWAYS,
                    true,
                    UnaryOperator.identity());

    private RpcMethods() {}
}
