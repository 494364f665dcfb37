package dev.mainstay.server.cluster;

import dev.mainstay.consensus.LeadershipOffer;
import dev.mainstay.consensus.Member;
import dev.mainstay.consensus.MemberStatus;
import dev.mainstay.consensus.Role;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.gateway.Outcome;
import dev.mainstay.sql.service.Cluster.Event;
import dev.mainstay.sql.service.Cluster.Kind;
import dev.mainstay.sql.service.Cluster.LeaderChange;
import dev.mainstay.statemachine.command.Command.PutSetting;
import dev.mainstay.statemachine.command.Verdict;
import dev.mainstay.support.Deadline;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The cluster's history: changes of leader, members and settings. The leader writes it to the
/// replicated settings `event.<number>`, so all nodes have it and it survives restarts.
///
/// Each event includes the state that it led to. The leader compares the newest event with the
/// current state and writes the difference, so a change of leader neither loses nor repeats an
/// event.
public final class EventLog {

    private static final String PREFIX = "event.";
    private static final int KEPT = 1_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long EPOCH_MICROS = 946_684_800_000_000L;

    private final Gateway gateway;
    private final LongSupplier silentMillis;
    private final Supplier<LeadershipOffer> offer;

    // What [#sample] has observed; its thread only.
    private final LeaderHistory leaderHistory = new LeaderHistory();
    private long ledTerm;

    /// The log index at which nothing was left to record. The thread of [#recordChanges] only.
    private long recordedIndex = -1;

    /// Whether an event is being written. Volatile: cleared by the event loop.
    private volatile boolean isWriting;

    /// A new leader's event that must be written again, because an older event took its number.
    /// Volatile: set by the event loop.
    private volatile @Nullable Event overtaken;

    /// @param silentMillis the time since this node last heard from its leader; -1 if it has none
    /// @param offer see [dev.mainstay.consensus.ReplicatedLog#offer]
    public EventLog(Gateway gateway, LongSupplier silentMillis, Supplier<LeadershipOffer> offer) {
        this.gateway = gateway;
        this.silentMillis = silentMillis;
        this.offer = offer;
    }

    private static long now() {
        return System.currentTimeMillis() * 1_000 - EPOCH_MICROS;
    }

    /// Observes who leads, and records an event if this node has become the leader. Called many
    /// times a second by one thread; never blocks.
    public void sample() {
        var status = gateway.status();
        long now = now();
        if (status.isLeader()) {
            if (status.term() == ledTerm) {
                leaderHistory.noteLeader(status.self().name(), ledTerm, now, now);
                writeOvertaken();
            } else if (status.isReady() && !isWriting) {
                ledTerm = status.term();
                writeLeader(status, now);
            }
            return;
        }
        long silent = silentMillis.getAsLong();
        var leader = status.leader();
        if (silent >= 0 && leader != null) {
            leaderHistory.noteLeader(leader.name(), status.term(), now - silent * 1_000, now);
        } else if (status.role() == Role.CANDIDATE) {
            leaderHistory.noteElection(now);
        }
    }

    private void writeOvertaken() {
        var event = overtaken;
        if (event != null && !isWriting) {
            overtaken = null;
            if (event.term() == ledTerm) {
                writeLeader(event, Objects.requireNonNull(event.change()));
            }
        }
    }

    private void writeLeader(MemberStatus status, long now) {
        var newest = newest();
        boolean isKnown =
                newest != null
                        && newest.event().kind() == Kind.LEADER
                        && newest.event().term() == status.term();
        if (isKnown) {
            return;
        }
        var self = status.self().name();
        long term = status.term();
        long lsn = gateway.store().position().lsn();
        long served = newest == null ? 0 : newest.event().term();
        var change = leaderHistory.becomeLeader(self, term, offer.get(), served, lsn, now);
        var event = new Event(now, Kind.LEADER, self, term, change.reason(), change);
        writeLeader(event, change);
    }

    private void writeLeader(Event event, LeaderChange change) {
        var newest = newest();
        var state =
                newest == null
                        ? new LoggedEvent(event, voters(), Map.of())
                        : new LoggedEvent(event, newest.voters(), newest.settings());
        var name = nextName();
        write(
                name,
                state,
                true,
                isStored -> {
                    if (isStored) {
                        write(name, committed(state, change), false, _ -> {});
                    } else {
                        overtaken = event;
                    }
                });
    }

    private static LoggedEvent committed(LoggedEvent state, LeaderChange change) {
        var event = state.event();
        var known =
                new LeaderChange(
                        change.previous(),
                        change.reason(),
                        change.heardMicros(),
                        change.detectedMicros(),
                        now(),
                        change.lsn());
        return new LoggedEvent(
                new Event(
                        event.micros(),
                        event.kind(),
                        event.member(),
                        event.term(),
                        event.detail(),
                        known),
                state.voters(),
                state.settings());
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
            write(nextName(), change, true, _ -> {});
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
            return view.settings(PREFIX).stream()
                    .map(stored -> LoggedEvent.decode(stored.value()).event())
                    .toList();
        }
    }

    private @Nullable LoggedEvent newest() {
        try (var view = gateway.store().openReadView()) {
            var stored = view.settings(PREFIX);
            return stored.isEmpty() ? null : LoggedEvent.decode(stored.getLast().value());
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

    /// @param isNew whether the write must fail if the name is taken
    /// @param decided receives whether the event was stored, if the outcome is known
    private void write(String name, LoggedEvent state, boolean isNew, Consumer<Boolean> decided) {
        isWriting = true;
        put(
                name,
                state.encode(),
                isNew ? new byte[0] : null,
                outcome -> {
                    isWriting = false;
                    if (outcome instanceof Outcome.Applied(_, _, var result)) {
                        decided.accept(result.verdict() instanceof Verdict.Done);
                    }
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
