package dev.mainstay.server.admin.http;

import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Readiness;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// What Patroni's health paths ask, answered for this node at this moment.
///
/// For one thread.
final class Health {

    /// Twice that is less than those who ask wait for an answer.
    private static final Duration PROOF = Duration.ofMillis(400);

    private final Gateway gateway;
    private final MemberStatus standing;
    private final boolean isDeviant;
    private final boolean isStarting;

    /// What [#isPrimary] has found; null before.
    private @Nullable Boolean isProven;

    /// @param gateway read once: one answer is about one moment
    Health(Gateway gateway) {
        this.gateway = gateway;
        this.standing = gateway.standing();
        this.isDeviant = gateway.isDeviant();
        this.isStarting = gateway.isStarting();
    }

    /// Whether the path's question is answered with yes (200) or no (503).
    ///
    /// Every follower that votes belongs to the quorum that acknowledges a commit, as under
    /// Patroni's `synchronous_mode: quorum`. It is a synchronous standby, one that has every
    /// acknowledged commit on disk, only where no majority exists without it.
    boolean isYes(HealthCheck check, HealthQuery query) {
        return switch (check) {
            case PRIMARY -> isPrimary();
            case STANDBY_LEADER -> false;
            case ASYNCHRONOUS -> isReplica(query) && !isQuorum(query);
            case REPLICA -> isReplica(query);
            case READ_ONLY -> isPrimary() || isReplica(query);
            case QUORUM -> isQuorum(query);
            case READ_ONLY_QUORUM -> isPrimary() || isQuorum(query);
            case SYNCHRONOUS -> isSynchronous(query);
            case READ_ONLY_SYNC -> isPrimary() || isSynchronous(query);
            case HEALTH -> isRunning();
            case LIVENESS -> standing.role() != Role.STOPPED;
            case READINESS -> isReady(query);
        };
    }

    /// Whether this node leads, and a majority says so at this moment. One that is cut off may take
    /// itself for the leader for a while after another one was elected, and clients are sent to
    /// whoever says yes here. Blocks for a moment.
    private boolean isPrimary() {
        if (isProven == null) {
            isProven = !isDeviant && claimsToLead() && provesToLead();
        }
        return isProven;
    }

    /// What the node takes itself for, unless it was asked for a proof.
    boolean leads() {
        return isProven == null ? claimsToLead() : isProven;
    }

    private boolean claimsToLead() {
        return standing.isLeader() && standing.isReady();
    }

    private boolean provesToLead() {
        var answer = new CompletableFuture<Readiness>();
        gateway.whenStrict(System.nanoTime() + PROOF.toNanos(), answer::complete);
        try {
            var readiness = answer.get(2 * PROOF.toMillis(), TimeUnit.MILLISECONDS);
            // One that is slow to apply has proved it too. Another leader may have done so for it.
            var now = gateway.standing();
            return !(readiness instanceof Readiness.NoLeader)
                    && now.isLeader()
                    && now.term() == standing.term();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    private boolean isRunning() {
        return !isDeviant && standing.role() != Role.STOPPED && standing.role() != Role.JOINING;
    }

    private boolean isStandby() {
        return isRunning() && !isStarting && !standing.isLeader();
    }

    private boolean isReplica(HealthQuery query) {
        return isStandby()
                && !query.hasTags()
                && isWithin(query.lag())
                && (query.replicationState().isEmpty()
                        || query.replicationState().equals(replicationState()));
    }

    private boolean isQuorum(HealthQuery query) {
        var membership = gateway.membership();
        return isReplica(query)
                && membership.find(standing.self()).isPresent()
                && !membership.isReplica(standing.self());
    }

    private boolean isSynchronous(HealthQuery query) {
        return isQuorum(query) && gateway.membership().voters().size() == 2;
    }

    /// Ready for clients: a leader that serves, or a follower that knows a leader and has caught
    /// up, by default to within 1 MB as Patroni's `maximum_lag_on_failover`.
    boolean isReady(HealthQuery query) {
        return isPrimary()
                || (isStandby()
                        && standing.leader() != null
                        && isWithin(OptionalLong.of(query.lag().orElse(1 << 20))));
    }

    /// Without a leader nobody knows how much is missing: then any bound counts as missed.
    private boolean isWithin(OptionalLong lagMax) {
        return lagMax.isEmpty() || (standing.leader() != null && lagBytes() <= lagMax.getAsLong());
    }

    String replicationState() {
        return standing.leader() == null ? "starting" : "streaming";
    }

    long lagEntries() {
        return Math.max(0, standing.committed().value() - standing.applied().value());
    }

    long lagBytes() {
        return bytes(gateway, lagEntries());
    }

    /// So many entries, taken to be as large as entries were until now.
    static long bytes(Gateway gateway, long entries) {
        var position = gateway.store().position();
        return entries * Math.max(1, position.lsn() / Math.max(1, position.index() + 1));
    }

    MemberStatus standing() {
        return standing;
    }

    /// Patroni's word for the state of the database.
    String state() {
        return switch (standing.role()) {
            case LEADER, FOLLOWER, CANDIDATE -> {
                var otherwise = isStarting && !standing.isLeader() ? "starting" : "running";
                yield isDeviant ? "creating replica" : otherwise;
            }
            case JOINING -> "creating replica";
            case STOPPED -> "stopped";
        };
    }
}
