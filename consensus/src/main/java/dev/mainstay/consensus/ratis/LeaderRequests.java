package dev.mainstay.consensus.ratis;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Observes the requests of this member's leader, for two facts that Ratis does not keep.
/// Thread-safe.
///
/// - When the leader was last heard from. Ratis also restarts its timer when it grants a pre-vote,
///   which would make a frozen leader look alive until the election.
/// - Whether the leader's log contradicts a committed entry. Raft rules that out, unless a majority
///   has lost what it had synced. Ratis would silently refuse the leader's entries for ever.
final class LeaderRequests {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderRequests.class);

    private final Supplier<@Nullable RatisServer> current;
    private final AdoptedIndex adopted;

    // Volatile: written by the port's threads. An install ends the contradiction.
    private volatile long heardNanos = System.nanoTime();
    private volatile boolean isContradicted;

    LeaderRequests(Supplier<@Nullable RatisServer> current, AdoptedIndex adopted) {
        this.current = current;
        this.adopted = adopted;
    }

    void heard(long leaderTerm) {
        var server = current.get();
        if (server == null || leaderTerm >= server.term()) {
            heardNanos = System.nanoTime();
        }
    }

    /// See [dev.mainstay.consensus.ReplicatedLog#leaderSilentMillis].
    long silentMillis() {
        var server = current.get();
        long byRatis = server == null ? -1 : server.leaderSilentMillis();
        return byRatis < 0
                ? byRatis
                : Math.max(byRatis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heardNanos));
    }

    /// Examines a request that does not fit this member's log.
    void refused(AppendEntriesRequestProto request) {
        var server = current.get();
        if (server == null || isContradicted) {
            return;
        }
        try {
            if (contradicts(request, server)) {
                isContradicted = true;
            }
        } catch (IOException | IllegalStateException e) {
            LOG.debug("the logs are compared at the leader's next request", e);
        }
    }

    private boolean contradicts(AppendEntriesRequestProto request, RatisServer server)
            throws IOException {
        var log = server.division().getRaftLog();
        // The commit index is read first, so that no later leader or checkpoint has raised it.
        long committed = log.getLastCommittedIndex();
        long differing =
                Stream.concat(
                                Stream.of(TermIndex.valueOf(request.getPreviousLog()))
                                        .filter(_ -> request.hasPreviousLog()),
                                request.getEntriesList().stream().map(TermIndex::valueOf))
                        .filter(theirs -> {
                            var own =
                                    theirs.getIndex() <= committed
                                            ? log.getTermIndex(theirs.getIndex())
                                            : null;
                            return own != null && own.getTerm() != theirs.getTerm();
                        })
                        .mapToLong(TermIndex::getIndex)
                        .max()
                        .orElse(-1);
        // Below an adopted checkpoint, the log may hold entries that were never committed.
        return differing >= 0
                && request.getLeaderTerm() >= server.term()
                && differing > adopted.read().value();
    }

    boolean isContradicted() {
        return isContradicted;
    }

    /// Notes that the leader's state has replaced this member's.
    void installed() {
        isContradicted = false;
    }
}
