package dev.mainstay.sql.session;

import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.log.LogEntry;
import dev.mainstay.sql.log.LogPrefix;
import dev.mainstay.sql.log.LogRecord;
import dev.mainstay.sql.log.Secrets;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.setting.LogLevel;
import dev.mainstay.sql.setting.LogSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Logs a session's errors and notices, its start and end, and its temporary files. It also writes
/// the entries of [StatementLog], [PlanLog] and [LockWaitLog]. Only the sessions of clients are
/// logged: the node reports its own work in its own words.
///
/// Used by the session's thread, unless a method says otherwise.
public final class SessionLog {

    /// After so many messages within a minute, a session yields to others in a flood.
    private static final int FREQUENT = 100;

    private static final long MINUTE_MICROS = 60_000_000;
    private static final Pattern DEADLOCKED = Pattern.compile("(?m)^Process (\\d+) waits");

    private static final Pattern EXECUTE = Pattern.compile("(?i)\\bexecute\\b");

    final StatementLog statements;
    public final PlanLog plans;
    public final LockWaitLog lockWaits;

    private final SessionContext context;
    private final Instant start = Instant.now();
    private final AtomicLong lines = new AtomicLong();

    /// The statement that the client's current message is about, or null.
    @Nullable StatementSource source;

    /// Volatile: written by the session's thread, for the threads that may not read its settings.
    private volatile @Nullable LogSettings published;

    private boolean isConnected;
    private long minuteBeganMicros;
    private int messagesInMinute;

    SessionLog(SessionContext context) {
        this.context = context;
        statements = new StatementLog(context, this);
        plans = new PlanLog(context, this);
        lockWaits = new LockWaitLog(context, this);
    }

    /// Returns the current settings, and publishes them to other threads.
    @SuppressWarnings("ReferenceEquality") // Unchanged settings are the same object.
    LogSettings settings() {
        var settings = context.settings.logs();
        if (settings != published) {
            published = settings;
        }
        return settings;
    }

    /// Returns the settings as the session's thread has last read them. Any thread.
    @Nullable LogSettings publishedSettings() {
        return published;
    }

    /// Logs the start of a session that has its initial settings.
    public void connected() {
        isConnected = true;
        if (!settings().logsConnections) {
            return;
        }
        var login = context.login;
        var application = context.settings.get("application_name");
        request("connection received: host=" + login.address() + " port=" + login.port());
        if (login.systemUser() != null) {
            var identity = login.systemUser().split(":", 2);
            request(
                    "connection authenticated: identity=\"%s\" method=%s"
                            .formatted(identity[identity.length - 1], identity[0]));
        }
        request(
                (context.replication == null ? "" : "replication ")
                        + "connection authorized: user="
                        + login.user()
                        + " database="
                        + login.database()
                        + (application.isEmpty() ? "" : " application_name=" + application));
    }

    void disconnected() {
        if (isConnected && settings().logsDisconnections) {
            var time = Duration.between(start, Instant.now());
            var login = context.login;
            request(
                    String.format(
                            Locale.ROOT,
                            "disconnection: session time: %d:%02d:%02d.%03d user=%s database=%s"
                                    + " host=%s port=%d",
                            time.toHours(),
                            time.toMinutesPart(),
                            time.toSecondsPart(),
                            time.toMillisPart(),
                            login.user(),
                            login.database(),
                            login.address(),
                            login.port()));
        }
    }

    private void request(String message) {
        write(LogRecord.Kind.REQUESTED, LogEntry.of(message));
    }

    /// Logs an error. Called before the rollback, while SET LOCAL still holds.
    public void error(LogLevel level, SqlException error) {
        lockWaits.forget();
        message(level, error);
    }

    public void notice(Notice notice) {
        message(LogLevel.valueOf(notice.severity().name()), notice.body());
    }

    private void message(LogLevel level, SqlException body) {
        if (!isLogged() || !level.reaches(settings().minMessages)) {
            return;
        }
        long now = SessionClock.micros();
        if (Math.abs(now - minuteBeganMicros) > MINUTE_MICROS) {
            minuteBeganMicros = now;
            messagesInMinute = 0;
        }
        var text = context.queryText;
        var entry =
                Secrets.entry(
                        level,
                        text != null && executesSecret(text) ? body.withSecret() : body,
                        text);
        write(
                ++messagesInMinute > FREQUENT
                        ? LogRecord.Kind.FREQUENT_MESSAGE
                        : LogRecord.Kind.MESSAGE,
                body.state() == SqlState.T_R_DEADLOCK_DETECTED ? withStatements(entry) : entry);
    }

    /// Returns the part of one of this session's statements that may be logged. Any thread.
    String shown(String text) {
        return executesSecret(text) ? Secrets.beforeStrings(text) : Secrets.shown(text);
    }

    /// Returns whether a text may pass a password to a statement that was prepared before.
    private boolean executesSecret(String text) {
        return context.statements.hasSensitive() && EXECUTE.matcher(text).find();
    }

    /// Logs that the client has left without a Terminate message.
    void abandoned() {
        if (context.block.state() != TransactionBlock.State.IDLE) {
            write(
                    LogRecord.Kind.FREQUENT_MESSAGE,
                    LogEntry.of("unexpected EOF on client connection with an open transaction"));
        }
    }

    /// Adds the statements of a deadlock's sessions on this node, which the client may not see.
    private LogEntry withStatements(LogEntry deadlock) {
        var cycle = deadlock.body().fields().detail();
        if (cycle == null) {
            return deadlock;
        }
        var detail = new StringBuilder(cycle);
        var processes = DEADLOCKED.matcher(cycle).results().map(one -> one.group(1)).toList();
        for (var session : context.node.open()) {
            var text = session.context().queryText;
            if (text != null && processes.contains(Integer.toString(session.processId()))) {
                detail.append(
                        "\nProcess "
                                + session.processId()
                                + ": "
                                + session.context().log.shown(text));
            }
        }
        var body = deadlock.body().withDetail(detail.toString());
        return new LogEntry(deadlock.level(), body, deadlock.statement(), List.of());
    }

    /// Logs a temporary file that is closed. Any thread.
    void tempFile(long number, long bytes) {
        var settings = published;
        if (settings != null
                && settings.tempFileKilobytes >= 0
                && bytes >> 10 >= settings.tempFileKilobytes) {
            writeWithStatement("temporary file: path \"temp/" + number + "\", size " + bytes, null);
        }
    }

    /// Writes an entry of the level LOG about the running statement. Any thread.
    void writeWithStatement(String message, @Nullable String detail) {
        var text = context.queryText;
        write(
                LogRecord.Kind.REQUESTED,
                LogEntry.of(message, detail, text == null ? null : shown(text)));
    }

    /// Writes an entry, and sends it to a client whose `client_min_messages` asks for its level.
    void report(LogRecord.Kind kind, LogEntry entry) {
        write(kind, entry);
        var body = entry.body();
        if (!entry.continuation().isEmpty()) {
            body =
                    body.reworded(
                            body.getMessage() + "\n" + String.join("\n", entry.continuation()));
        }
        context.client.sendLogged(new Notice(Notice.Severity.valueOf(entry.level().name()), body));
    }

    boolean isLogged() {
        return context.login.address() != null && !context.client.isConsole();
    }

    private void write(LogRecord.Kind kind, LogEntry entry) {
        var settings = published;
        if (settings != null && isLogged()) {
            context.node.log.write(settings, prefix(), kind, entry);
        }
    }

    private LogPrefix prefix() {
        var login = context.login;
        var transaction = context.block.begun();
        var running = source;
        return new LogPrefix(
                context.processId,
                login.user(),
                login.database(),
                String.valueOf(context.settings.value("application_name")),
                login.address(),
                login.port(),
                context.replication == null ? "client backend" : "walsender",
                start,
                running == null ? "idle" : CommandTag.of(running.statement()),
                transaction == null ? 0 : transaction.number(),
                context.tracking.queryId(),
                lines::incrementAndGet);
    }
}
