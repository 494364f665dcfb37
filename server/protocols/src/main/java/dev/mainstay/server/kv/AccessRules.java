package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.CampaignRequest;
import dev.mainstay.client.proto.CommitRequest;
import dev.mainstay.client.proto.DefragmentRequest;
import dev.mainstay.client.proto.DeleteRangeRequest;
import dev.mainstay.client.proto.HashKVRequest;
import dev.mainstay.client.proto.HashRequest;
import dev.mainstay.client.proto.LeaderKey;
import dev.mainstay.client.proto.LeaderRequest;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseKeepAliveRequest;
import dev.mainstay.client.proto.LeaseLeasesRequest;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.client.proto.LeaseTimeToLiveRequest;
import dev.mainstay.client.proto.LockRequest;
import dev.mainstay.client.proto.OutcomeRequest;
import dev.mainstay.client.proto.Permission;
import dev.mainstay.client.proto.ProclaimRequest;
import dev.mainstay.client.proto.PutRequest;
import dev.mainstay.client.proto.RangeRequest;
import dev.mainstay.client.proto.ReadRequest;
import dev.mainstay.client.proto.RequestOp;
import dev.mainstay.client.proto.ResignRequest;
import dev.mainstay.client.proto.SnapshotRequest;
import dev.mainstay.client.proto.TxnRequest;
import dev.mainstay.client.proto.UnlockRequest;
import dev.mainstay.client.proto.WatchRequest;
import dev.mainstay.statemachine.Store;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.KeyRange;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.List;

/// Checks one user's permissions for a request about keys, by etcd's rules. Requests not listed
/// here need the role root.
record AccessRules(Accounts accounts, String user, LeaseKeys leases) {

    private static final long LEASE_KEYS_BYTES_MAX = 64 << 20;

    /// Looks up the keys attached to a lease.
    interface LeaseKeys {

        List<Key> of(long lease) throws WouldBlock;

        /// Returns a lookup for a thread that must not wait for the disk.
        static LeaseKeys inMemory(Store store) {
            return lease -> {
                var keys = store.leaseKeysFromMemory(lease, LEASE_KEYS_BYTES_MAX);
                if (keys == null) {
                    throw new WouldBlock();
                }
                return keys;
            };
        }

        static LeaseKeys of(ReadView view) {
            return lease -> view.leaseKeys(lease, LEASE_KEYS_BYTES_MAX);
        }
    }

    /// Thrown when a check would wait for the disk or for DNS, and must be repeated on a storage
    /// thread.
    static final class WouldBlock extends Exception {

        private static final long serialVersionUID = 1;

        WouldBlock() {
            super("on disk", null, false, false);
        }
    }

    static void check(Accounts accounts, String user, Object request, LeaseKeys leases)
            throws Rejection, WouldBlock {
        if (!accounts.isRoot(user)) {
            require(accounts.users().containsKey(user));
            new AccessRules(accounts, user, leases).check(request);
        }
    }

    /// Returns the error with which etcd refuses this request.
    static EtcdError refusal(boolean isAnonymous, Object request) {
        if (maintains(request)) {
            return isAnonymous ? EtcdError.NOBODY_MAINTAINS : EtcdError.MAINTENANCE_DENIED;
        }
        return isAnonymous ? EtcdError.EMPTY_USER : EtcdError.PERMISSION_DENIED;
    }

    private static boolean maintains(Object request) {
        return request instanceof HashRequest
                || request instanceof HashKVRequest
                || request instanceof DefragmentRequest
                || request instanceof SnapshotRequest;
    }

    private static void require(boolean isPermitted) throws Rejection {
        if (!isPermitted) {
            throw new Rejection(EtcdError.PERMISSION_DENIED);
        }
    }

    private void require(Permission.Type type, KeyRange range) throws Rejection {
        require(accounts.permits(user, range, type));
    }

    private void check(Object request) throws Rejection, WouldBlock {
        switch (request) {
            case RangeRequest range -> read(range.getKey(), range.getRangeEnd());
            case PutRequest put -> put(put);
            case DeleteRangeRequest delete -> delete(delete);
            case TxnRequest txn -> txn(txn);
            case ReadRequest read -> check(read.getRange());
            case CommitRequest commit -> txn(commit.getTxn());
            case WatchRequest watch -> {
                if (watch.hasCreateRequest()) {
                    var range = watch.getCreateRequest();
                    read(range.getKey(), range.getRangeEnd());
                }
            }
            case LeaseRevokeRequest revoke -> requireKeysOf(revoke.getID(), Permission.Type.WRITE);
            case LeaseTimeToLiveRequest ask -> {
                if (ask.getKeys()) {
                    requireKeysOf(ask.getID(), Permission.Type.READ);
                }
            }
            case LeaseGrantRequest _,
                    LeaseKeepAliveRequest _,
                    LeaseLeasesRequest _,
                    OutcomeRequest _ -> {}
            default -> checkRecipe(request);
        }
    }

    private void checkRecipe(Object request) throws Rejection {
        switch (request) {
            case LockRequest lock -> contend(lock.getName());
            case CampaignRequest campaign -> contend(campaign.getName());
            case UnlockRequest unlock -> write(unlock.getKey());
            case ProclaimRequest proclaim -> lead(proclaim.getLeader());
            case ResignRequest resign -> lead(resign.getLeader());
            case LeaderRequest leader ->
                    require(Permission.Type.READ, LockRecipes.contenders(leader.getName()));
            default -> throw new Rejection(EtcdError.PERMISSION_DENIED);
        }
    }

    private void contend(ByteString name) throws Rejection {
        require(Permission.Type.READ, LockRecipes.contenders(name));
        require(Permission.Type.WRITE, LockRecipes.contenders(name));
    }

    private void lead(LeaderKey leader) throws Rejection {
        write(leader.getKey());
    }

    private void read(ByteString key, ByteString end) throws Rejection {
        require(Permission.Type.READ, KvRequests.range(key, end));
    }

    private void write(ByteString key) throws Rejection {
        require(Permission.Type.WRITE, KeyRange.only(KvRequests.key(key)));
    }

    private void put(PutRequest put) throws Rejection, WouldBlock {
        write(put.getKey());
        if (put.getPrevKv()) {
            read(put.getKey(), ByteString.EMPTY);
        }
        // Attaching a key to a lease needs the same permission as revoking the lease.
        if (put.getLease() != 0) {
            requireKeysOf(put.getLease(), Permission.Type.WRITE);
        }
    }

    private void delete(DeleteRangeRequest delete) throws Rejection {
        require(Permission.Type.WRITE, KvRequests.range(delete.getKey(), delete.getRangeEnd()));
        if (delete.getPrevKv()) {
            read(delete.getKey(), delete.getRangeEnd());
        }
    }

    private void txn(TxnRequest txn) throws Rejection, WouldBlock {
        for (var compare : txn.getCompareList()) {
            read(compare.getKey(), compare.getRangeEnd());
        }
        steps(txn.getSuccessList());
        steps(txn.getFailureList());
    }

    private void steps(List<RequestOp> steps) throws Rejection, WouldBlock {
        for (var step : steps) {
            switch (step.getRequestCase()) {
                case REQUEST_RANGE -> check(step.getRequestRange());
                case REQUEST_PUT -> put(step.getRequestPut());
                case REQUEST_DELETE_RANGE -> delete(step.getRequestDeleteRange());
                case REQUEST_TXN -> txn(step.getRequestTxn());
                case REQUEST_NOT_SET -> {}
            }
        }
    }

    private void requireKeysOf(long lease, Permission.Type type) throws Rejection, WouldBlock {
        for (var key : leases.of(lease)) {
            require(type, KeyRange.only(key));
        }
    }
}
