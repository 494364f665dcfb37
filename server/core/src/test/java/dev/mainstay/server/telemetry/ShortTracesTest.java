package dev.mainstay.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ShortTracesTest {

    private static String trace(String logger, Level level) {
        var thrown = new IOException("not sent", new EOFException("it has hung up"));
        var event =
                new LoggingEvent(
                        "", new LoggerContext().getLogger(logger), level, "failed", thrown, null);
        var traces = new ShortTraces();
        traces.start();
        return traces.convert(event);
    }

    @Test
    void ofAWarningOfRatis_onlyTheCauseIsSaid() {
        assertThat(trace("org.apache.ratis.Server", Level.WARN))
                .isEqualToIgnoringNewLines("  cause: java.io.EOFException: it has hung up");
        assertThat(trace("org.apache.ratis.Server", Level.ERROR)).contains("\tat ");
        assertThat(trace("dev.mainstay.Node", Level.WARN)).contains("\tat ");
    }
}
