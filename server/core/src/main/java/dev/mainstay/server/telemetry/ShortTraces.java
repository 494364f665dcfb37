package dev.mainstay.server.telemetry;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/// A Logback converter that prints stack traces, but only the root cause for a warning of Ratis.
/// Such a warning is about another member that stops, and its trace is useless. Any thread.
public final class ShortTraces extends ThrowableProxyConverter {

    private static final String RATIS = "org.apache.ratis.";

    @Override
    public String convert(ILoggingEvent event) {
        var thrown = event.getThrowableProxy();
        if (thrown == null
                || !event.getLoggerName().startsWith(RATIS)
                || event.getLevel().isGreaterOrEqual(Level.ERROR)) {
            return super.convert(event);
        }
        while (thrown.getCause() != null) {
            thrown = thrown.getCause();
        }
        return "  cause: %s: %s%n".formatted(thrown.getClassName(), thrown.getMessage());
    }
}
