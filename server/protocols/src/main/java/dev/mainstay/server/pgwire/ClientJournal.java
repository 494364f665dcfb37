package dev.mainstay.server.pgwire;

import dev.mainstay.server.security.Audit;
import dev.mainstay.server.telemetry.Journal;
import dev.mainstay.sql.log.LogRecord;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes the lines about SQL sessions to the journal. Thread-safe, and never waits for the disk.
///
/// All lines have the journal's level INFO, because ERROR means that the node has failed.
/// PostgreSQL's severity is part of the text. Errors and notices share a token bucket, since any
/// client can cause them. What is left out is counted, and the count is logged.
final class ClientJournal {

    private static final Logger SQL = LoggerFactory.getLogger("mainstay.sql");
    private static final Logger SLOW = LoggerFactory.getLogger("mainstay.slow");
    private static final Logger LOG = LoggerFactory.getLogger(ClientJournal.class);

    static final long BURST_CHARS = 4 << 20;
    static final long CHARS_PER_SECOND = 16 << 10;

    /// About what the journal puts before each line.
    private static final int FRAME_CHARS = 80;

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private double tokens = BURST_CHARS;
    private long refilledNanos;
    private long reportedNanos;
    private long omitted;

    ClientJournal(long nowNanos) {
        refilledNanos = nowNanos;
        reportedNanos = nowNanos - REPORT_NANOS;
    }

    /// Writes a record's lines, which the lock keeps together.
    synchronized void write(LogRecord record) {
        if (!admits(record, System.nanoTime())) {
            omitted++;
            return;
        }
        var logger = record.kind() == LogRecord.Kind.DURATION ? SLOW : SQL;
        var session =
                "user=" + Audit.quoted(record.user()) + " db=" + Audit.quoted(record.database());
        for (var line : record.lines()) {
            logger.info("{}", line.startsWith("\t") ? line : session + " " + line);
        }
    }

    /// Takes the tokens for a record, if there are enough and the journal has room. Half of the
    /// bucket is kept for the sessions that cause few messages.
    synchronized boolean admits(LogRecord record, long nowNanos) {
        long chars = record.lines().stream().mapToLong(line -> FRAME_CHARS + line.length()).sum();
        if (!Journal.hasRoomFor(record.lines().size(), chars)) {
            return false;
        }
        if (record.kind() == LogRecord.Kind.REQUESTED || record.kind() == LogRecord.Kind.DURATION) {
            return true;
        }
        tokens =
                Math.min(BURST_CHARS, tokens + (nowNanos - refilledNanos) / 1e9 * CHARS_PER_SECOND);
        refilledNanos = nowNanos;
        if (tokens - chars < (record.kind() == LogRecord.Kind.MESSAGE ? 0 : BURST_CHARS / 2)) {
            return false;
        }
        tokens -= chars;
        return true;
    }

    /// Logs how many entries were left out. Called periodically.
    synchronized void reportOmitted(long nowNanos) {
        if (omitted > 0 && nowNanos - reportedNanos >= REPORT_NANOS) {
            LOG.warn("left out {} entries about SQL sessions, which came too fast", omitted);
            omitted = 0;
            reportedNanos = nowNanos;
        }
    }
}
