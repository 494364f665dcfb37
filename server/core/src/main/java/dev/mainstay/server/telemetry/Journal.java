package dev.mainstay.server.telemetry;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import com.google.gson.JsonPrimitive;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The node's diagnostic output: one line per event on standard output, formatted by `logback.xml`.
public final class Journal {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSXXX");

    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(5);

    private static final long QUEUED_CHARS = 4 << 20;

    private Journal() {}

    /// Routes `java.util.logging`, which gRPC uses, to the journal. Called once at startup.
    public static void open() {
        LogManager.getLogManager().reset();
        var root = java.util.logging.Logger.getLogger("");
        root.setLevel(Level.INFO);
        root.addHandler(new Forward());
    }

    /// Returns whether the queue takes lines that a client has caused. Half of the queue is kept
    /// for the node's own lines. The longer the lines, the emptier the queue must be, which bounds
    /// its memory while the disk hangs.
    public static boolean hasRoomFor(int lines, long chars) {
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root
                && root.getAppender("journal") instanceof AsyncAppender queue) {
            long waiting = queue.getNumberOfElementsInQueue();
            return waiting + lines <= queue.getQueueSize() / 2
                    && waiting * (chars / lines) <= QUEUED_CHARS;
        }
        return true;
    }

    /// Flushes the journal and ends the process, as the last step of a requested shutdown. The exit
    /// code is 0, because systemd would take the signal's code for a failure.
    public static void close() {
        haltSoon(0);
        stop();
        Runtime.getRuntime().halt(0);
    }

    private static void stop() {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).stop();
    }

    /// Ends the process at once, with `line` as the journal's last line. Nothing is closed, no
    /// shutdown hook runs, and nothing is logged after it. A later caller waits for the end, so
    /// that the first reason is the one that the operator reads.
    public static synchronized void fatal(int exitCode, String line, @Nullable Throwable cause) {
        try {
            haltSoon(exitCode);
        } catch (OutOfMemoryError _) {
            // The system has no thread left, which may be the reason for this call.
        }
        try {
            stop();
            var trace = new StringWriter();
            if (cause != null) {
                cause.printStackTrace(new PrintWriter(trace, true));
            }
            var text = last(line.strip().replaceAll("\\s*[\\r\\n]+\\s*", " | "), trace.toString());
            // One write past all buffers and locks, which a stuck thread might hold.
            new FileOutputStream(FileDescriptor.out)
                    .write((text + System.lineSeparator()).getBytes(StandardCharsets.UTF_8));
        } catch (IOException _) {
            // Standard output is closed; the exit code must do.
        } finally {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    /// Halts after a few seconds in any case, because the journal may be on the disk that hangs.
    private static void haltSoon(int exitCode) {
        Thread.ofPlatform()
                .daemon()
                .name("halt")
                .start(() -> {
                    try {
                        Thread.sleep(FLUSH_TIMEOUT);
                    } catch (InterruptedException _) {
                        // Halt at once.
                    }
                    Runtime.getRuntime().halt(exitCode);
                });
    }

    private static String last(String line, String trace) {
        var now = OffsetDateTime.now(ZoneId.systemDefault());
        return "json".equals(System.getenv("MAINSTAY_LOG_FORMAT"))
                ? "{\"timestamp\":%d,\"level\":\"FATAL\",\"formattedMessage\":%s,\"trace\":%s}"
                        .formatted(
                                now.toInstant().toEpochMilli(),
                                new JsonPrimitive(line),
                                new JsonPrimitive(trace))
                : trace + TIME.format(now) + " FATAL " + line;
    }

    /// One JDK log record, handed to slf4j under the same logger name.
    private static final class Forward extends Handler {

        @Override
        public void publish(LogRecord record) {
            var name = record.getLoggerName();
            var logger = LoggerFactory.getLogger(name == null ? "" : name);
            var message = String.valueOf(record.getMessage());
            if (record.getParameters() != null && record.getParameters().length > 0) {
                message = java.text.MessageFormat.format(message, record.getParameters());
            }
            int level = record.getLevel().intValue();
            if (level >= Level.SEVERE.intValue()) {
                logger.error(message, record.getThrown());
            } else if (level >= Level.WARNING.intValue()) {
                logger.warn(message, record.getThrown());
            } else {
                logger.info(message, record.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
