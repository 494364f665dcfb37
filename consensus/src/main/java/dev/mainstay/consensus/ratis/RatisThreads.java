package dev.mainstay.consensus.ratis;

import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.ExitUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The threads of one Ratis server. An exception that ends one of them is a failure of the member,
/// unless the server is closing: Ratis closes its log without waiting for the threads that read it.
/// Their exceptions must neither hide the reason for closing, nor end a member that restarts Raft.
final class RatisThreads extends ThreadGroup {

    private static final Logger LOG = LoggerFactory.getLogger(RatisThreads.class);

    private final MemberEvents events;

    /// Null until the server has started. Written by the starting thread.
    private volatile RaftServer.@Nullable Division division;

    RatisThreads(MemberEvents events) {
        super("raft");
        this.events = events;
    }

    /// Keeps Ratis from exiting the process without our error message, and forgets an earlier
    /// server's attempt, which Ratis remembers for the whole process.
    static synchronized void preventExit() {
        // The first use of ExitUtils installs a handler, which may stay if the program has none.
        var handler = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        if (handler != null) {
            Thread.setDefaultUncaughtExceptionHandler(handler);
        }
        ExitUtils.clear();
    }

    void started(RaftServer.Division division) {
        this.division = division;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        var member = division;
        if (!(thread instanceof Daemon)) {
            // A thread of ours inherits this group if one of Ratis has created it.
            Thread.getDefaultUncaughtExceptionHandler().uncaughtException(thread, failure);
        } else if (member != null && !member.getInfo().isAlive()) {
            LOG.info("{} has ended with its server: {}", thread.getName(), failure.toString());
        } else {
            events.failed("Raft's thread " + thread.getName() + " has failed", failure);
        }
    }
}
