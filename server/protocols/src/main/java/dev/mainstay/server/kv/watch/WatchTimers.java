package dev.mainstay.server.kv.watch;

import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.kv.watch.Watcher.State;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// The periodic work of the dispatcher: it sends progress notices, and ends streams that require a
/// leader when there is none. Confined to the dispatcher.
final class WatchTimers {

    private static final int TICKS_WITHOUT_LEADER = 3;
    private static final long TICK_NANOS_MIN = 1_000_000;
    private static final long TICK_NANOS_MAX = 500_000_000;

    private final WatchDispatcher dispatcher;
    private final Gateway gateway;
    private final long progressNanos;
    private final long leaderNanos;
    private final long tickNanos;
    private long tickAt = System.nanoTime();
    private long leaderTickAt = tickAt;
    private int ticksWithoutLeader;

    WatchTimers(WatchDispatcher dispatcher, Gateway gateway, WatchSettings settings) {
        this.dispatcher = dispatcher;
        this.gateway = gateway;
        progressNanos = settings.progressInterval().toNanos();
        leaderNanos = settings.electionTick().toNanos();
        tickNanos =
                Math.clamp(
                        Math.min(progressNanos / 10, leaderNanos), TICK_NANOS_MIN, TICK_NANOS_MAX);
    }

    /// Returns the time until the next tick.
    long nanosLeft(long now) {
        return Math.max(1, tickAt - now);
    }

    /// Returns when a stream's next progress notice is due, with jitter to spread the streams out.
    long nextProgress(long now) {
        return now + progressNanos + ThreadLocalRandom.current().nextLong(progressNanos / 10 + 1);
    }

    void run(long now, Collection<WatchStream> streams) {
        if (now - tickAt < 0) {
            return;
        }
        tickAt = now + tickNanos;
        for (var stream : streams) {
            if (now - stream.progressAt >= 0) {
                stream.progressAt = nextProgress(now);
                sendProgress(stream);
            }
        }
        if (now - leaderTickAt >= 0) {
            leaderTickAt = now + leaderNanos;
            checkLeader(streams);
        }
    }

    /// Sends progress notices to idle watches. A stream with a full outbox gets none, since they
    /// would only pile up.
    private void sendProgress(WatchStream stream) {
        long revision = dispatcher.dispatched();
        for (var watcher : stream.watchers().values()) {
            if (watcher.wantsProgress()
                    && !watcher.wasBusy
                    && watcher.state == State.SYNCED
                    && revision >= watcher.progressFrom
                    && !stream.outbox().isFull()) {
                dispatcher.sendProgress(stream, watcher.id());
            }
            watcher.wasBusy = false;
        }
    }

    private void checkLeader(Collection<WatchStream> streams) {
        var status = gateway.status();
        dispatcher.responses().sawTerm(status.term());
        boolean isLed = status.leader() != null;
        ticksWithoutLeader = isLed ? 0 : ticksWithoutLeader + 1;
        if (ticksWithoutLeader < TICKS_WITHOUT_LEADER) {
            return;
        }
        for (var stream : List.copyOf(streams)) {
            if (stream.needsLeader()) {
                dispatcher.end(stream, WatchDispatcher.unavailable(WatchDispatcher.NO_LEADER));
            }
        }
    }
}
