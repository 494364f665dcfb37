package dev.mainstay.client;

import dev.mainstay.client.internal.CallFailure;
import dev.mainstay.client.internal.NodeConnection;
import dev.mainstay.client.internal.RpcMethods;
import dev.mainstay.client.proto.LeaseGrantRequest;
import dev.mainstay.client.proto.LeaseGrantResponse;
import dev.mainstay.client.proto.LeaseLeasesRequest;
import dev.mainstay.client.proto.LeaseRevokeRequest;
import dev.mainstay.client.proto.LeaseStatus;
import dev.mainstay.client.proto.LeaseTimeToLiveRequest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// Grants, inspects and revokes leases. Thread-safe.
public final class Leases {

    private static final SecureRandom RANDOM = new SecureRandom();

    private final CallContext calls;

    Leases(CallContext calls) {
        this.calls = calls;
    }

    /// Grants a lease of at least `ttl`, rounded up to whole seconds. The client renews the lease
    /// until it is closed.
    public Lease grant(Duration ttl) throws InterruptedException {
        return CallFuture.await(grantAsync(ttl));
    }

    public CompletionStage<Lease> grantAsync(Duration ttl) {
        long seconds = Math.addExact(Mainstay.positive(ttl).minusNanos(1).toSeconds(), 1);
        var grant = new Grant(seconds);
        grant.send();
        return grant;
    }

    /// One grant. The client chooses the lease's id, so a retried grant creates only one lease.
    private final class Grant extends CallFuture<LeaseGrantResponse, Lease> {

        private final long seconds;
        private final long deadline = calls.deadline();
        private long id;
        private long sentAt;

        Grant(long seconds) {
            this.seconds = seconds;
        }

        void send() {
            id = RANDOM.nextLong(1, Long.MAX_VALUE);
            sentAt = System.nanoTime();
            var request = LeaseGrantRequest.newBuilder().setTTL(seconds).setID(id).build();
            attach(calls.cluster().start(RpcMethods.GRANT, request, deadline, calls.pin(), this));
        }

        @Override
        Lease convert(LeaseGrantResponse answer, NodeConnection from) {
            calls.observeRevision(answer.getHeader().getRevision());
            return lease(answer.getTTL());
        }

        private Lease lease(long granted) {
            return new Lease(calls, id, Duration.ofSeconds(granted), sentAt);
        }

        @Override
        void deliver(Lease lease) {
            lease.startRenewing(deadline, () -> super.deliver(lease));
        }

        /// Revokes the lease: the caller never received it, so it would be renewed for ever.
        @Override
        void discard(Lease lease) {
            var unused = lease.revokeAsync();
        }

        @Override
        public void failed(CallFailure fault) {
            var failure = Exceptions.of(fault);
            if (!(failure instanceof LeaseExistsException)) {
                reject(failure);
            } else if (fault.maybeExecuted()) {
                // An earlier attempt granted the lease, and its response was lost.
                deliver(lease(seconds));
            } else {
                send();
            }
        }
    }

    /// Returns a lease's time to live and, if `withKeys` is true, its keys.
    ///
    /// @throws LeaseNotFoundException if the lease does not exist
    public LeaseTimes timeToLive(long id, boolean withKeys) throws InterruptedException {
        return CallFuture.await(timeToLiveAsync(id, withKeys));
    }

    public CompletionStage<LeaseTimes> timeToLiveAsync(long id, boolean withKeys) {
        var request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(withKeys).build();
        return calls.ask(
                RpcMethods.TIME_TO_LIVE,
                request,
                answer -> {
                    if (answer.getTTL() < 0) {
                        throw new LeaseNotFoundException("no lease " + id, null);
                    }
                    return new LeaseTimes(
                            Duration.ofSeconds(answer.getGrantedTTL()),
                            Duration.ofSeconds(answer.getTTL()),
                            answer.getKeysList().stream().map(Bytes::of).toList());
                });
    }

    /// Returns the ids of all leases.
    public List<Long> list() throws InterruptedException {
        return CallFuture.await(listAsync());
    }

    public CompletionStage<List<Long>> listAsync() {
        return calls.ask(
                RpcMethods.LEASES,
                LeaseLeasesRequest.getDefaultInstance(),
                answer -> answer.getLeasesList().stream().map(LeaseStatus::getID).toList());
    }

    /// Ends a lease and deletes its keys.
    ///
    /// @throws LeaseNotFoundException if the lease does not exist
    public void revoke(long id) throws InterruptedException {
        var unused = CallFuture.await(revokeAsync(id));
    }

    /// The asynchronous form of [#revoke(long)]. The stage yields the revision that deleted the
    /// keys, or the newest revision if the lease had no keys.
    public CompletionStage<Long> revokeAsync(long id) {
        return revoke(calls, id);
    }

    static CompletionStage<Long> revoke(CallContext calls, long id) {
        // The keys can be gone before the response arrives.
        calls.cluster().leases().getOrDefault(id, () -> {}).run();
        return calls.startOnce(
                RpcMethods.REVOKE,
                LeaseRevokeRequest.newBuilder().setID(id).build(),
                LeaseNotFoundException.class,
                answer -> {
                    calls.observeRevision(answer.getHeader().getRevision());
                    return answer.getHeader().getRevision();
                });
    }
}
