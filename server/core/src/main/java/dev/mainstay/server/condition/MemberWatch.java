package dev.mainstay.server.condition;

import dev.mainstay.consensus.Member;
import dev.mainstay.server.condition.FailedConnection.Port;
import dev.mainstay.support.Deadline;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps asking one other member for its report, and tries new connections to its ports. An open
/// connection outlives a firewall's new rule and an expired certificate, but a failover needs new
/// connections. Each port has a virtual thread, so a silent port delays no other. Thread-safe.
final class MemberWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(MemberWatch.class);

    static final Duration PERIOD = Duration.ofMillis(400);

    /// Only frequent polls show within seconds that a few percent of the packets are lost.
    private static final Duration SHORT_PERIOD = Duration.ofMillis(40);

    private static final Duration STALL_MEMORY = Duration.ofSeconds(5);
    private static final Duration CONNECT_PAUSE = Duration.ofSeconds(4);
    private static final Duration REPORT_VALIDITY = Duration.ofSeconds(2);

    /// A poll counts as failed after this time, unless either node's event loop is busy.
    private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

    /// A connection is replaced when its polls have failed for this long, and a new connection gets
    /// three times as long.
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(2);

    /// The blocking calls to other members.
    interface Probes {

        /// Asks for the report on the gRPC connection that is in use.
        ConditionReport poll(Member member) throws IOException;

        /// Opens a new connection, and returns the report if the port gives one.
        @Nullable ConditionReport connect(Member member, Port port) throws IOException;

        /// Makes further calls to the member use a new gRPC connection.
        void reconnect(Member member);
    }

    private record Received(ConditionReport report, Deadline expiry) {}

    private final Member member;
    private final Probes probes;
    private final List<Thread> threads = new ArrayList<>();

    private final RoundTripMeter roundTrips = new RoundTripMeter(STALL_MEMORY);

    /// The reason for each port whose last new connection failed.
    private final Map<Port, String> failures = new ConcurrentHashMap<>();

    /// Written by each of the threads.
    private volatile @Nullable Received received;

    /// Written by the polling thread.
    private volatile boolean isPollFailing;

    /// When the running poll is late; null between two polls. Written by the polling thread.
    private volatile @Nullable Deadline answerDue;

    /// Written by the monitor's thread.
    private volatile boolean pollsOften;

    /// Polling thread only.
    private Deadline reconnectDue = Deadline.in(RECONNECT_TIME);

    /// @param period the usual time between two polls
    /// @param triesPorts whether this node needs connections to the member, as voters do
    MemberWatch(Member member, Probes probes, Duration period, BooleanSupplier triesPorts) {
        this.member = member;
        this.probes = probes;
        start(this::poll, () -> pollsOften && !isPollFailing ? SHORT_PERIOD : period);
        for (var port : List.of(Port.GRPC, Port.RAFT, Port.SQL)) {
            start(new PortCheck(port, triesPorts), () -> period);
        }
    }

    private void start(Runnable step, Supplier<Duration> period) {
        threads.add(
                Threads.virtual("member-watch")
                        .start(() -> {
                            while (true) {
                                var next = Deadline.in(period.get());
                                runSafely(step);
                                Thread.sleep(next.remaining());
                            }
                        }));
    }

    /// An uncaught exception would end the node, and a mistyped address is enough to cause one.
    private void runSafely(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.debug("{} cannot be called", member.id(), e);
        }
    }

    private void poll() {
        answerDue = Deadline.in(ANSWER_TIME);
        try {
            long began = System.nanoTime();
            receive(probes.poll(member));
            roundTrips.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
            isPollFailing = false;
            reconnectDue = Deadline.in(RECONNECT_TIME);
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} gives no report", member.id(), e);
            isPollFailing = true;
            // A connection can die in silence, as when a firewall forgets it, and TCP is slow to
            // resume after an outage.
            if (reconnectDue.hasPassed()) {
                reconnectDue = Deadline.in(RECONNECT_TIME.multipliedBy(3));
                probes.reconnect(member);
            }
        } finally {
            answerDue = null;
        }
    }

    private boolean isPollLate() {
        var due = answerDue;
        return isPollFailing || (due != null && due.hasPassed());
    }

    private void receive(@Nullable ConditionReport report) {
        if (report != null) {
            received = new Received(report, Deadline.in(REPORT_VALIDITY));
        }
    }

    /// Tries one port: rarely while all is well, and else at every step. For one thread.
    private final class PortCheck implements Runnable {
        private final Port port;
        private final BooleanSupplier isWanted;
        private Deadline due = Deadline.now();
        private boolean hasAnswered;

        PortCheck(Port port, BooleanSupplier isWanted) {
            this.port = port;
            this.isWanted = isWanted;
        }

        @Override
        public void run() {
            if (!isWanted.getAsBoolean()) {
                failures.remove(port);
            } else if (due.hasPassed()
                    || failures.containsKey(port)
                    || (isPollLate() && port == Port.RAFT)) {
                connect();
            }
        }

        private void connect() {
            due = Deadline.in(CONNECT_PAUSE);
            try {
                receive(probes.connect(member, port));
                hasAnswered = true;
                failures.remove(port);
            } catch (IOException | RuntimeException e) {
                // An operator may have closed the SQL port to all but the clients.
                if (hasAnswered || port != Port.SQL) {
                    failures.put(port, String.valueOf(e.getMessage()));
                }
            }
        }
    }

    /// Returns null if the member has answered on no port for two seconds.
    @Nullable ConditionReport report() {
        var last = received;
        return last == null || last.expiry.hasPassed() ? null : last.report;
    }

    /// See [RoundTripMeter#reviewStalls].
    boolean reviewStalls(long ownQueueMillis) {
        var last = report();
        return roundTrips.reviewStalls(
                Math.max(ownQueueMillis, last == null ? 0 : last.getQueueMillis()));
    }

    void setPollsOften(boolean pollsOften) {
        this.pollsOften = pollsOften;
    }

    long extraRoundTripMillis() {
        return roundTrips.extraMillis();
    }

    /// @param isSelfBusy whether this node's event loop is busy
    List<FailedConnection> failedConnections(boolean isSelfBusy) {
        var last = report();
        boolean isBusy = isSelfBusy || (last != null && last.getBusy());
        boolean isCut = isBusy ? isPollFailing : isPollLate();
        var reasons = new TreeMap<>(failures);
        if (isCut) {
            reasons.putIfAbsent(Port.GRPC, "no answer");
        }
        return reasons.entrySet().stream()
                .map(failure ->
                        FailedConnection.newBuilder()
                                .setMember(member.id().number())
                                .setPort(failure.getKey())
                                .setOnlyNew(failure.getKey() == Port.GRPC && !isCut)
                                .setReason(failure.getValue())
                                .build())
                .toList();
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
    }
}
