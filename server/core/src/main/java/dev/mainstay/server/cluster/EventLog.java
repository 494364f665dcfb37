package dev.mainstay.server.cluster;

import dev.mainstay.consensus.EntryClock;
import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.MemberRequest.LeaderSightings;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The cluster's history: changes of leader, members and settings. The leader writes it to the
/// replicated settings `event.<number>`, so all nodes have it and it survives restarts.
///
/// Each event includes the state that it led to. The leader compares the newest event with the
/// current state and writes the difference, so a change of leader neither loses nor repeats an
/// event.
public final class EventLog {

    static final String PREFIX = "event.";

    /// A diverged member writes its own event, and cannot know the next number. Releases up to 0.4
    /// do not know that kind of event, and do not read these settings.
    private static final String DIVERGED = "diverged.";

    private static final int KEPT = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final Duration WITNESS_TIMEOUT = Duration.ofSeconds(30);
    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    private final Gateway gateway;
    private final LongSupplier silentMillis;
    private final Supplier<LeadershipOffer> offer;

    private final LeaderHistory leaderHistory;
    private final MemberPoll.Transport transport;

    // What [#sample] has observed; its thread only.
    private long ledTerm;
    private long lastIndex;
    private Deadline retryDue = Deadline.now();

    /// The log index at which nothing was left to record. The thread of [#recordChanges] only.
    private long recordedIndex = -1;

    /// Whether an event is being written. Volatile: cleared by the event loop.
    private volatile boolean isWriting;

    /// The outage whose event must be written again, because an older event took its number or the
    /// write failed. Volatile: set by the event loop.
    private volatile @Nullable Outage unrecorded;

    /// A leader's stored event, which so far has only what this node knows.
    private record Incomplete(
            String name, LoggedEvent state, Outage outage, Event written, Deadline giveUp) {}

    private final AtomicReference<@Nullable Incomplete> incomplete = new AtomicReference<>();

    /// @param silentMillis the time since this node last heard from its leader; -1 if it has none
    /// @param offer see [dev.mainstay.consensus.ReplicatedLog#offer]
    public EventLog(
            Gateway gateway,
            LongSupplier silentMillis,
            Supplier<LeadershipOffer> offer,
            LeaderHistory leaderHistory,
            MemberPoll.Transport transport) {
        this.gateway = gateway;
        this.silentMillis = silentMillis;
        this.offer = offer;
        this.leaderHistory = leaderHistory;
        this.transport = transport;
    }

    /// Creates a log that learns nothing about outages from other members or earlier processes.
    public EventLog(Gateway gateway, LongSupplier silentMillis, Supplier<LeadershipOffer> offer) {
        this(
                gateway,
                silentMillis,
                offer,
                new LeaderHistory(Duration.ofSeconds(1), EntryClock::systemMicros),
                (_, _) -> new byte[] {0});
    }

    private long now() {
        return gateway.clock().micros() - EPOCH_MICROS;
    }

    /// Observes who leads, and records an event if this node has become the leader. Called many
    /// times a second by one thread; never blocks.
    public void sample() {
        var status = gateway.status();
        if (!status.isLeader()) {
            sampleFollower(status);
        } else if (status.term() == ledTerm) {
            long silent = gateway.majoritySilentMillis() * 1_000;
            leaderHistory.noteLeader(status.self().name(), ledTerm, silent);
            retryLeader();
        } else if (status.isReady() && !isWriting) {
            ledTerm = status.term();
            becomeLeader(status);
        }
        if (gateway.isStandbyCluster()) {
            leaderHistory.clear();
        }
    }

    private void sampleFollower(MemberStatus status) {
        // The silence is unknown while the log handles a message, which under load is most of the
        // time. A log that has grown shows that the leader is alive.
        long silent = silentMillis.getAsLong();
        boolean hasGrown = status.flushed().value() > lastIndex;
        lastIndex = status.flushed().value();
        var leader = status.leader();
        // The next leader's first message must not count for the old leader.
        if (leader != null
                && (silent >= 0 || hasGrown)
                && gateway.status().term() == status.term()) {
            leaderHistory.noteLeader(leader.name(), status.term(), Math.max(0, silent) * 1_000);
        } else if (status.role() == Role.CANDIDATE) {
            leaderHistory.noteElection();
        }
    }

    private void becomeLeader(MemberStatus status) {
        var self = status.self().name();
        var served = newest(event -> event.term() != ledTerm);
        var election =
                new Outage.Election(
                        self,
                        ledTerm,
                        served == null ? 0 : served.event().term(),
                        offer.get().isSwitchoverTo(ledTerm),
                        gateway.store().position().lsn(),
                        now());
        var outage = new Outage(leaderHistory, election);
        leaderHistory.noteLeader(self, ledTerm, 0);
        writeLeader(outage);
    }

    /// Without its event, the next leader would take this whole term for an outage.
    private void retryLeader() {
        var outage = unrecorded;
        if (outage != null && !isWriting && retryDue.hasPassed() && !gateway.isReadOnly()) {
            unrecorded = null;
            retryDue = Deadline.in(RETRY_PAUSE);
            if (outage.term() == ledTerm) {
                writeLeader(outage);
            }
        }
    }

    private void writeLeader(Outage outage) {
        var last = newest(event -> event.kind() == Kind.LEADER);
        if (last != null && last.event().term() == outage.term()) {
            return;
        }
        var newest = newest();
        var state =
                newest == null
                        ? new LoggedEvent(outage.event(), voters(), Map.of())
                        : new LoggedEvent(outage.event(), newest.voters(), newest.settings());
        var name = nextName();
        write(
                name,
                state,
                isStored -> {
                    if (isStored) {
                        outage.noteCommit();
                        var deadline = Deadline.in(WITNESS_TIMEOUT);
                        var stored = new Incomplete(name, state, outage, outage.event(), deadline);
                        rewrite(stored, stored.written, _ -> incomplete.set(stored));
                    } else {
                        unrecorded = outage;
                    }
                });
    }

    /// Returns whether [#completeOutage] has work.
    public boolean isOutageIncomplete() {
        return incomplete.get() != null;
    }

    /// Adds to this node's last election what the other voters know about the outage before it.
    /// Called periodically by one thread, which may block. Voters that have just started may take
    /// some seconds to answer.
    public void completeOutage() throws InterruptedException {
        var stored = incomplete.get();
        if (stored != null && (askVoters(stored.outage) || stored.giveUp.hasPassed())) {
            incomplete.compareAndSet(stored, null);
            var event = stored.outage.event();
            if (!event.equals(stored.written)) {
                rewrite(stored, event, _ -> {});
            }
        }
    }

    /// Returns whether a majority has answered, and knows the cluster's time.
    private boolean askVoters(Outage outage) throws InterruptedException {
        var voters = gateway.membership().voters();
        var self = gateway.status().self();
        var others = voters.stream().filter(voter -> !voter.id().equals(self)).toList();
        long asked = leaderHistory.now();
        var reports = MemberPoll.ask(others, transport, new LeaderSightings(), TIMEOUT).values();
        outage.noteReports(reports, asked);
        long answers = 1 + reports.stream().filter(report -> report.length > 0).count();
        return answers * 2 > voters.size() && gateway.clock().isKnown();
    }

    private void rewrite(Incomplete stored, Event event, Consumer<Outcome> done) {
        var state = new LoggedEvent(event, stored.state.voters(), stored.state.settings());
        put(stored.name, state.encode(), null, done);
    }

    /// Records which members have joined or left, and which settings have changed. Called
    /// periodically by one thread, which may block on the disk.
    ///
    /// @param settings the current cluster-wide SQL settings, by name
    public void recordChanges(Map<String, String> settings) {
        var status = gateway.status();
        long index = gateway.store().position().index();
        if (index == recordedIndex || isWriting) {
            return;
        }
        var newest = newest();
        if (!status.isLeader() || !status.isReady() || isWriting || newest == null) {
            return;
        }
        var voters = gateway.membership().isChanging() ? newest.voters() : voters();
        var change = difference(newest, voters, settings);
        if (change == null) {
            recordedIndex = index;
        } else {
            write(nextName(), change, _ -> {});
        }
        forgetOldest();
    }

    private Map<String, String> voters() {
        var voters = new TreeMap<String, String>();
        for (Member member : gateway.membership().members()) {
            voters.put(member.id().toString(), member.id().name());
        }
        return voters;
    }

    /// Returns one event that brings the recorded state closer to the current one; null if they are
    /// equal.
    private @Nullable LoggedEvent difference(
            LoggedEvent last, Map<String, String> voters, Map<String, String> settings) {
        for (var voter : voters.entrySet()) {
            if (!last.voters().containsKey(voter.getKey())) {
                var known = new TreeMap<>(last.voters());
                known.put(voter.getKey(), voter.getValue());
                return new LoggedEvent(
                        event(Kind.JOINED, voter.getValue(), voter.getKey()),
                        known,
                        last.settings());
            }
        }
        for (var voter : last.voters().entrySet()) {
            if (!voters.containsKey(voter.getKey())) {
                var known = new TreeMap<>(last.voters());
                known.remove(voter.getKey());
                return new LoggedEvent(
                        event(Kind.LEFT, voter.getValue(), voter.getKey()), known, last.settings());
            }
        }
        var changed = last.changed(settings);
        return changed == null
                ? null
                : new LoggedEvent(event(Kind.SETTING, "", changed), last.voters(), settings);
    }

    private Event event(Kind kind, String member, String detail) {
        return new Event(now(), kind, member, gateway.status().term(), detail, null);
    }

    /// Returns all events, oldest first. Any thread.
    public List<Event> all() {
        return all(gateway);
    }

    /// Like [#all()], for callers that have only a gateway.
    public static List<Event> all(Gateway gateway) {
        try (var view = gateway.store().openReadView()) {
            var events = new ArrayList<Event>();
            view.settings(PREFIX)
                    .forEach(stored -> events.add(LoggedEvent.decode(stored.value()).event()));
            for (var stored : view.settings(DIVERGED)) {
                var event = LoggedEvent.decode(stored.value()).event();
                events.add(
                        (int)
                                events.stream()
                                        .takeWhile(other -> other.micros() <= event.micros())
                                        .count(),
                        event);
            }
            return events;
        }
    }

    /// Returns the event that this member's state has diverged now.
    public static Event diverged(Gateway gateway, String detail) {
        var status = gateway.status();
        return new Event(
                gateway.clock().micros() - EPOCH_MICROS,
                Kind.DIVERGED,
                status.self().name(),
                status.term(),
                detail,
                null);
    }

    /// Sends an event of [#diverged] to the leader, and does not wait. Repeating this is harmless.
    ///
    /// @param since a revision of the leader, because this member's own may be of another history
    public static void sendDiverged(Gateway gateway, Event event, long since) {
        var name = DIVERGED + HexFormat.of().toHexDigits(event.micros()) + "." + event.member();
        var value = new LoggedEvent(event, Map.of(), Map.of()).encode();
        gateway.write(
                new PutSetting(gateway.newId(), since, name, value, null),
                Deadline.in(TIMEOUT),
                _ -> {});
    }

    private @Nullable LoggedEvent newest() {
        return newest(_ -> true);
    }

    private @Nullable LoggedEvent newest(Predicate<Event> test) {
        try (var view = gateway.store().openReadView()) {
            for (var stored : view.settings(PREFIX).reversed()) {
                var logged = LoggedEvent.decode(stored.value());
                if (test.test(logged.event())) {
                    return logged;
                }
            }
            return null;
        }
    }

    private String nextName() {
        try (var view = gateway.store().openReadView()) {
            var stored = view.settings(PREFIX);
            long last =
                    stored.isEmpty()
                            ? 0
                            : HexFormat.fromHexDigitsToLong(
                                    stored.getLast().name().substring(PREFIX.length()));
            return PREFIX + HexFormat.of().toHexDigits(last + 1);
        }
    }

    private void forgetOldest() {
        try (var view = gateway.store().openReadView()) {
            var stored = view.settings(PREFIX);
            if (stored.size() > KEPT) {
                put(stored.getFirst().name(), null, null, _ -> {});
            }
        }
    }

    /// Writes an event, unless its name is taken.
    ///
    /// @param decided receives whether the event is known to be stored
    private void write(String name, LoggedEvent state, Consumer<Boolean> decided) {
        isWriting = true;
        put(
                name,
                state.encode(),
                new byte[0],
                outcome -> {
                    isWriting = false;
                    decided.accept(
                            outcome instanceof Outcome.Applied(_, _, var result)
                                    && result.verdict() instanceof Verdict.Done);
                });
    }

    private void put(
            String name,
            byte @Nullable [] value,
            byte @Nullable [] expected,
            Consumer<Outcome> done) {
        var command = new PutSetting(gateway.newId(), gateway.since(), name, value, expected);
        gateway.write(command, Deadline.in(TIMEOUT), done);
    }
}
