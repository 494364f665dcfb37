package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.LogOperationException;
import dev.mainstay.consensus.Role;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// Makes members do at once what they would do after an election timeout, so that tests need no
/// short timeouts.
final class Elections {

    private static final Duration PATIENCE = LogFixtures.PATIENCE;

    private Elections() {}

    /// Makes the voter with the newest log a candidate, unless one of `logs` leads or campaigns.
    /// The candidate skips the pre-vote, which members refuse while they remember a leader.
    static void beginUnlessUnderWay(List<RatisLog> logs) throws ReflectiveOperationException {
        if (logs.stream()
                .map(log -> log.status().role())
                .anyMatch(role -> role == Role.LEADER || role == Role.CANDIDATE)) {
            return;
        }
        var newest =
                logs.stream()
                        .map(RatisLog::current)
                        .filter(Objects::nonNull)
                        .filter(Elections::canCampaign)
                        .max(Comparator.comparing(Elections::lastEntry));
        if (newest.isPresent()) {
            becomeCandidate(newest.get(), true);
        }
    }

    /// Makes a follower ask for pre-votes.
    static void campaign(RatisLog log) {
        var server = log.current();
        try {
            if (server != null) {
                becomeCandidate(server, false);
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Ratis' elections have changed", e);
        }
    }

    private static void becomeCandidate(RatisServer server, boolean skipsPreVote)
            throws ReflectiveOperationException {
        var division = server.division();
        var method = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
        method.setAccessible(true);
        synchronized (division) {
            if (canCampaign(server)) {
                method.invoke(division, skipsPreVote);
            }
        }
    }

    private static boolean canCampaign(RatisServer server) {
        return !server.isClosing()
                && server.isRunning()
                && server.division().getInfo().isFollower();
    }

    private static TermIndex lastEntry(RatisServer server) {
        try {
            return Objects.requireNonNullElse(
                    server.division().getRaftLog().getLastEntryTermIndex(),
                    TermIndex.INITIAL_VALUE);
        } catch (IllegalStateException _) {
            // A rebuild has just closed this log.
            return TermIndex.INITIAL_VALUE;
        }
    }

    /// Asks a leader to step down, and returns whether the member no longer leads.
    static boolean stepDown(RatisLog log) throws InterruptedException {
        return handOver(log, null);
    }

    /// Like [#stepDown], in favour of a successor whose backlog is not checked.
    static boolean handOver(RatisLog log, @Nullable RatisLog successor)
            throws InterruptedException {
        var server = Objects.requireNonNull(log.current());
        var request =
                new TransferLeadershipRequest(
                        server.client,
                        server.peerId,
                        server.groupId,
                        AdminRequests.nextCall(),
                        successor == null
                                ? null
                                : Objects.requireNonNull(successor.current()).peerId,
                        PATIENCE.toMillis());
        try {
            AdminRequests.await(() -> server.server().transferLeadershipAsync(request), PATIENCE);
        } catch (LogOperationException _) {
            // The status tells whether the request was needed.
        }
        return !log.status().isLeader();
    }
}
