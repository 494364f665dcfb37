package dev.mainstay.consensus.ratis;

import dev.mainstay.consensus.ThreadPriority;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends an [Appender]'s heartbeats. They have their own thread and connection, so that the leader
/// stays in office while entries wait for the follower's disk.
final class Heartbeats {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

    private static final long POLL_MILLIS = 100;
    private static final long RETRY_MILLIS = 50;

    private final Appender appender;
    private final AppendChannel channel;

    /// Written by the appender's thread.
    private volatile @Nullable Thread thread;

    /// Written by the heartbeat thread.
    private volatile long roundTripMillis;

    Heartbeats(Appender appender, AppendChannel channel) {
        this.appender = appender;
        this.channel = channel;
    }

    void start() {
        thread = Threads.platform("raft-heartbeat").start(this::run);
    }

    boolean isStarted() {
        return thread != null;
    }

    /// Makes the thread check whether a heartbeat is due.
    void wake() {
        LockSupport.unpark(thread);
    }

    /// Returns how long the last heartbeat took, which waited for no disk.
    long roundTripMillis() {
        return roundTripMillis;
    }

    private void run() {
        ThreadPriority.tryRaise();
        while (appender.isRunning()) {
            appender.disconnectIfStuck();
            long wait = appender.millisToHeartbeat();
            if (wait > 0) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(Math.min(wait, POLL_MILLIS)));
            } else {
                send();
            }
        }
    }

    private void send() {
        try {
            // A heartbeat also carries the commit index to a member that has restarted.
            appender.send(channel, appender.nextHeartbeat());
            var exchange = appender.receive(channel);
            roundTripMillis = exchange.millis();
            var reply = exchange.reply();
            if (reply.getResult() == AppendResult.NOT_LEADER) {
                appender.onFollowerTerm(reply.getTerm());
            }
        } catch (IOException | RuntimeException e) {
            // This also happens when this member loses leadership meanwhile.
            LOG.debug("no heartbeat to {}", appender.getFollowerId(), e);
            channel.reset();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
    }
}
