package dev.mainstay.server.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import dev.mainstay.consensus.ThrottledWarnings;
import java.util.Objects;
import java.util.regex.Pattern;

/// A Logback filter that drops harmless messages of Ratis. Any thread.
///
/// - That a member refuses the leader's appends while it fetches a checkpoint, dozens of times a
///   second.
/// - The error that an entry applied during a step-down could not be answered. An entry that really
///   cannot be applied halts the node, with a message of its own.
/// - The error that a stopping node accepts no more entries.
/// - Repetitions of the same configuration.
/// - The steps of elections, nine lines a second while there is no majority. `MissingMajority`
///   speaks for them. Real votes and new leaders stay, and once a minute the reason why a member
///   could not be asked.
public final class RatisNoise extends Filter<ILoggingEvent> {

    private static final String DIVISION = "org.apache.ratis.server.RaftServer$Division";
    private static final String ELECTION = "org.apache.ratis.server.impl.LeaderElection";
    private static final String UPDATER = "org.apache.ratis.server.impl.StateMachineUpdater";

    private static final String NOT_READY =
            "org.apache.ratis.protocol.exceptions.ServerNotReadyException";

    private static final Pattern CAMPAIGN =
            Pattern.compile("from +(FOLLOWER|CANDIDATE) to (FOLLOWER|CANDIDATE) ");

    /// Volatile: whichever thread wrote last; a line too many does no harm.
    private volatile String lastConfiguration = "";

    private final ThrottledWarnings failedRequests = new ThrottledWarnings();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        var message = Objects.requireNonNullElse(event.getMessage(), "");
        boolean isNoise =
                switch (event.getLoggerName()) {
                    case DIVISION -> isNoise(message, event);
                    case ELECTION -> isElectionStep(event);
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
                            && isOfStoppingServer(event.getThrowableProxy());
            case "{}: set configuration {}" -> isRepeated(event.getFormattedMessage());
            case "{}: receive requestVote({}, {}, {}, {}, {})" -> true;
            case "{} replies to {} vote request: {}. Peer's state: {}" ->
                    event.getFormattedMessage().contains(" replies to PRE_VOTE ");
            case "{}: changes role from {} to {} at term {} for {}" ->
                    CAMPAIGN.matcher(event.getFormattedMessage()).find();
            default -> false;
        };
    }

    /// Ratis may close its log under a request that it has already admitted.
    private static boolean isOfStoppingServer(IThrowableProxy failure) {
        return NOT_READY.equals(failure.getClassName())
                || String.valueOf(failure.getMessage()).endsWith("opened but it is CLOSED");
    }

    private boolean isElectionStep(ILoggingEvent event) {
        return !event.getLevel().isGreaterOrEqual(Level.WARN)
                && !(event.getFormattedMessage().contains("got exception when requesting votes")
                        && failedRequests.isDue());
    }

    private boolean isRepeated(String configuration) {
        boolean isRepeated = configuration.equals(lastConfiguration);
        lastConfiguration = configuration;
        return isRepeated;
    }
}
