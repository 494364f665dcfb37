package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberId;
import dev.mainstay.consensus.PeerEncryption;
import dev.mainstay.consensus.Peers;
import dev.mainstay.consensus.ReadIndexRounds;
import dev.mainstay.support.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// Asks voters for their terms on their Raft ports, which saves a blocked reader the event loops of
/// [Peers#term]. It uses that call while a voter has no working [TermConnection]. Thread-safe.
final class VoterTerms implements ReadIndexRounds.Terms {

    private static final Duration RECONNECT_PAUSE = Duration.ofSeconds(2);

    private final MemberId self;
    private final PeerEncryption encryption;
    private final Peers peers;
    private final Map<Member, TermConnection> connections = new ConcurrentHashMap<>();

    VoterTerms(RatisServer.Plan plan, Peers peers) {
        self = plan.identity().member();
        encryption = plan.settings().encryption();
        this.peers = peers;
    }

    @Override
    public void ask(Member voter, LongConsumer answer) {
        var connection = connections.computeIfAbsent(voter, this::open);
        if (connection == null || !connection.ask(answer)) {
            peers.term(voter, answer);
        }
    }

    /// Returns null if the system has no thread left.
    private @Nullable TermConnection open(Member voter) {
        var connection = new TermConnection(self, voter, encryption);
        try {
            Threads.platform("raft-terms").start(() -> run(voter, connection));
            return connection;
        } catch (OutOfMemoryError _) {
            return null;
        }
    }

    private void run(Member voter, TermConnection connection) throws InterruptedException {
        try {
            connection.run().forEach(answer -> answer.accept(Peers.NO_ANSWER));
            Thread.sleep(RECONNECT_PAUSE);
        } finally {
            connections.remove(voter);
        }
    }

    @Override
    public void close() {
        connections.values().forEach(TermConnection::close);
    }
}
