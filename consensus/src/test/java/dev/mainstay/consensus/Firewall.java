package dev.mainstay.consensus;

import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Decides which member can reach which, for each direction. It applies to Raft's messages and to
/// the requests of [Peers]. Any thread.
public final class Firewall {

    private record Wire(MemberId from, MemberId to) {}

    private final Set<Wire> cut = ConcurrentHashMap.newKeySet();
    private final Set<MemberId> dataTo = ConcurrentHashMap.newKeySet();
    private final Set<Socket> held = ConcurrentHashMap.newKeySet();
    private final List<Runnable> onHeal = new ArrayList<>();
    private volatile boolean isSilent;
    private volatile Duration voteDelay = Duration.ZERO;

    public boolean isCut(MemberId from, MemberId to) {
        return cut.contains(new Wire(from, to));
    }

    /// `to` no longer hears `from`.
    public void cut(MemberId from, MemberId to) {
        cut.add(new Wire(from, to));
    }

    /// Cuts both directions between `member` and each of `others`.
    public void isolate(MemberId member, Iterable<MemberId> others) {
        for (var other : others) {
            if (!other.equals(member)) {
                cut(member, other);
                cut(other, member);
            }
        }
    }

    /// From now on a connection that loses a message stays dead without an error, as a TCP
    /// connection does for a long time after an outage.
    public void silently() {
        isSilent = true;
    }

    /// The connection that next brings entries to `to` dies silently; others work.
    public void killDataTo(MemberId to) {
        silently();
        dataTo.add(to);
    }

    public boolean isDataKilled(MemberId to) {
        return dataTo.contains(to);
    }

    /// Makes each request for a vote take so much longer.
    public void delayVotes(Duration delay) {
        voteDelay = delay;
    }

    public Duration voteDelay() {
        return voteDelay;
    }

    public boolean isSilent() {
        return isSilent;
    }

    /// The connections whose recipients have stopped at a lost message until the next [#heal].
    public Set<Socket> held() {
        return held;
    }

    public void heal() {
        List<Runnable> waiting;
        synchronized (onHeal) {
            cut.clear();
            dataTo.clear();
            held.clear();
            waiting = List.copyOf(onHeal);
            onHeal.clear();
        }
        waiting.forEach(Runnable::run);
    }

    /// Runs `then` at the next [#heal], when a connection that has lost a message breaks. Runs
    /// `then` at once if the network was healed since the caller saw the cut.
    public void whenHealed(Runnable then) {
        synchronized (onHeal) {
            if (!cut.isEmpty()) {
                onHeal.add(then);
                return;
            }
        }
        then.run();
    }
}
