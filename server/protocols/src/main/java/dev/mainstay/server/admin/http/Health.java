package dev.mainstay.server.admin.http;

import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Evaluates Patroni's health checks for this node at one moment. Not thread-safe.
final class Health {

    /// The timeout of the leadership proof. Twice this is still less than a load balancer's
    /// timeout.
    private static final Duration PROOF = Duration.ofMillis(400);

    private final Gateway gateway;
    private final MemberStatus status;
    private final boolean isDiverged;
    private final boolean isStarting;

    /// The cached result of [#isPrimary]; null before its first call.
    private @Nullable Boolean isProven;

    /// @param gateway its status is read once, so that a response describes one moment
    Health(Gateway gateway) {
        this.gateway = gateway;
        this.status = gateway.status();
        this.isDiverged = gateway.isDiverged();
        this.isStarting = gateway.isStarting();
    }

    /// Returns whether a check passes (200) or fails (503).
    ///
    /// Every voting follower belongs to the quorum that acknowledges a commit, as under Patroni's
    /// `synchronous_mode: quorum`. It is a synchronous standby, which has every acknowledged commit
    /// on disk, only if no majority exists without it.
    boolean passes(HealthCheck check, HealthQuery query) {
        return switch (check) {
            case PRIMARY -> isPrimary();
            case STANDBY_LEADER -> isStandbyLeader();
            case ASYNCHRONOUS -> isReplica(query) && !isQuorum(query);
            case REPLICA -> isReplica(query);
            case READ_ONLY -> isPrimary() || isReplica(query);
            case QUORUM -> isQuorum(query);
            case READ_ONLY_QUORUM -> isPrimary() || isQuorum(query);
            case SYNCHRONOUS -> isSynchronous(query);
            case READ_ONLY_SYNC -> isPrimary() || isSynchronous(query);
            case HEALTH -> isRunning();
            case LIVENESS -> status.role() != Role.STOPPED;
            case READINESS -> isReady(query);
        };
    }

    /// Returns whether this node leads and a majority confirms it now. A leader that is cut off may
    /// not notice for a while that another was elected, and clients are routed by this check.
    /// Blocks briefly.
    private boolean isPrimary() {
        if (isProven == null) {
            isProven = !isDiverged && claimsToLead() && provesToLead();
        }
        return isProven;
    }

    /// Returns the proven result if there is one, else whether this node believes that it leads.
    boolean leads() {
        return isProven == null ? claimsToLead() : isProven;
    }

    private boolean claimsToLead() {
        return status.isLeader() && status.isReady() && !gateway.isReadOnly();
    }

    /// Returns whether this node of a standby cluster follows no other node of that cluster.
    boolean isStandbyLeader() {
        return gateway.isStandbyCluster() && isStandby() && status.self().equals(status.leader());
    }

    /// Returns whether the cluster is a former primary, whose data are out of date.
    boolean isFenced() {
        return gateway.isFenced() && !gateway.isStandbyCluster();
    }

    private boolean isStreaming() {
        var pulled = gateway.pullStatus();
        return pulled == null ? status.leader() != null : pulled.isStreaming();
    }

    private boolean provesToLead() {
        var answer = new CompletableFuture<Readiness>();
        gateway.whenStrict(Deadline.in(PROOF), answer::complete);
        try {
            var readiness = answer.get(2 * PROOF.toMillis(), TimeUnit.MILLISECONDS);
            // A timeout while applying is a proof too. But the read index may have come from
            // another leader, so check the term.
            var now = gateway.status();
            return !(readiness instanceof Readiness.NoLeader)
                    && now.isLeader()
                    && now.term() == status.term();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private boolean isRunning() {
        return !isDiverged && status.role() != Role.STOPPED && status.role() != Role.JOINING;
    }

    private boolean isStandby() {
        return isRunning() && !isStarting && !status.isLeader() && !isFenced();
    }

    /// Returns whether this node is so much slower than a majority that its clients should move.
    private boolean isImpaired() {
        return gateway.conditions().isSelfImpaired();
    }

    private boolean isReplica(HealthQuery query) {
        return isStandby()
                && !isImpaired()
                && !query.hasTags()
                && isWithin(query.lag())
                && (query.replicationState().isEmpty()
                        || query.replicationState().equals(replicationState()));
    }

    private boolean isQuorum(HealthQuery query) {
        var membership = gateway.membership();
        return isReplica(query)
                && !gateway.isStandbyCluster()
                && membership.find(status.self()).isPresent()
                && !membership.isReplica(status.self());
    }

    private boolean isSynchronous(HealthQuery query) {
        return isQuorum(query) && gateway.membership().voters().size() == 2;
    }

    /// Returns whether the node is ready for clients: a serving leader, or a follower that knows a
    /// leader and has caught up, by default to within 1 MB like Patroni's
    /// `maximum_lag_on_failover`.
    boolean isReady(HealthQuery query) {
        return isPrimary()
                || (gateway.isStandbyCluster() && isStandby() && isWithin(query.lag()))
                || (isStandby()
                        && !isImpaired()
                        && status.leader() != null
                        && isWithin(OptionalLong.of(query.lag().orElse(1 << 20))));
    }

    /// Returns whether the lag is within a bound. Without a leader the lag is unknown, and exceeds
    /// any bound.
    private boolean isWithin(OptionalLong lagMax) {
        return lagMax.isEmpty() || (isStreaming() && lagBytes() <= lagMax.getAsLong());
    }

    String replicationState() {
        return isStreaming() ? "streaming" : "starting";
    }

    long lagEntries() {
        return Math.max(0, status.committed().value() - status.applied().value());
    }

    long lagBytes() {
        return bytes(gateway, lagEntries());
    }

    /// Estimates the size of some entries from the average size so far.
    static long bytes(Gateway gateway, long entries) {
        var position = gateway.store().position();
        return entries * Math.max(1, position.lsn() / Math.max(1, position.index() + 1));
    }

    MemberStatus status() {
        return status;
    }

    /// Returns Patroni's name for the state of the database.
    String state() {
        return switch (status.role()) {
            case LEADER, FOLLOWER, CANDIDATE -> {
                var otherwise = isStarting && !status.isLeader() ? "starting" : "running";
                yield isDiverged ? "creating replica" : otherwise;
            }
            case JOINING -> "creating replica";
            case STOPPED -> "stopped";
        };
    }
}
