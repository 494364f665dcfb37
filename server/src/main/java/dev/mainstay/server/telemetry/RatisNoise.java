package dev.mainstay.server.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Objects;

/// A Logback filter that drops harmless messages of Ratis. Any thread.
///
/// - That a member refuses the leader's appends while it fetches a checkpoint, dozens of times a
///   second.
/// - The error that an entry applied during a step-down could not be answered. An entry that really
///   cannot be applied halts the node, with a message of its own.
/// - The error that a stopping node accepts no more entries.
/// - Repetitions of the same configuration.
public final class RatisNoise extends Filter<ILoggingEvent> {

    private static final String DIVISION = "org.apache.ratis.server.RaftServer$Division";
    private static final String UPDATER = "org.apache.ratis.server.impl.StateMachineUpdater";

    private static final String NOT_READY =
            "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

    /// Volatile: whichever thread wrote last; a line too many does no harm.
    private volatile String lastConfiguration = "";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        var message = Objects.requireNonNullElse(event.getMessage(), "");
        boolean isNoise =
                switch (event.getLoggerName()) {
                    case DIVISION -> isNoise(message, event);
                    case UPDATER ->
                            message.equals("Exception while {}: applying txn index={}, nextLog={}");
                    default -> false;
                };
        return isNoise ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private boolean isNoise(String message, ILoggingEvent event) {
        return switch (message) {
            case "{}: Failed appendEntries as snapshot ({}) installation is in progress",
                    "{}: appendEntries* reply {}" ->
                    true;
            case "{}: Failed appendEntries* {}" ->
                    event.getThrowableProxy() != null
                            && NOT_READY.equals(event.getThrowableProxy().getClassName());
            case "{}: set configuration {}" -> isRepeated(event.getFormattedMessage());
            default -> false;
        };
    }

    private boolean isRepeated(String configuration) {
        boolean isRepeated = configuration.equals(lastConfiguration);
        lastConfiguration = configuration;
        return isRepeated;
    }
}
