package dev.mainstay.server.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/// A Logback filter that drops all but the warnings and errors of the warm-up's threads, whose
/// logins and elections an operator would take for the node's. It must run on the thread that logs.
public final class MutedThreads extends Filter<ILoggingEvent> {

    private static final ThreadLocal<Boolean> IS_MUTED = ThreadLocal.withInitial(() -> false);

    /// Mutes the calling thread for the rest of its life, so the thread must not be a shared one.
    public static void muteCurrent() {
        IS_MUTED.set(true);
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        return IS_MUTED.get() && !event.getLevel().isGreaterOrEqual(Level.WARN)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
