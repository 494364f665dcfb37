package dev.mainstay.server.pgwire;

import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.decode.CopyBoth;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.type.Encoding;
import dev.mainstay.sql.type.Formats;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Writes a session's results as backend messages. A broken connection shows as
/// [UncheckedIOException].
final class PgClient implements SessionClient {

    private final MessageReader in;
    private final MessageWriter out;
    private final Runnable onNotification;
    private final Runnable onTerminate;
    private final Executor idle;

    private final AtomicBoolean isLost = new AtomicBoolean();

    /// Volatile, because notifications come from other threads.
    private volatile @Nullable Session session;

    private @Nullable Login login;

    /// Guarded by the lock of the output.
    private @Nullable SqlException undeliverable;

    /// Null unless this is a replication connection. Volatile: the timer reads it.
    private volatile @Nullable ReplicationStream stream;

    /// @param onNotification called when there are notifications
    /// @param onTerminate called when the session must end
    /// @param idle see [#ifIdle]
    PgClient(
            MessageReader in,
            MessageWriter out,
            Runnable onNotification,
            Runnable onTerminate,
            Executor idle) {
        this.idle = idle;
        this.in = in;
        this.out = out;
        this.onNotification = onNotification;
        this.onTerminate = onTerminate;
    }

    void open(Session opened, Login by) {
        session = opened;
        login = by;
    }

    @Nullable Session session() {
        return session;
    }

    /// Returns whether protocol synchronization is lost.
    boolean isOutOfSync() {
        return isLost.get();
    }

    /// Returns the current `client_encoding`. A change applies at once, before it is reported.
    Encoding encoding() {
        var open = session;
        return open == null ? Encoding.UTF8 : open.settings().clientEncoding();
    }

    /// Writes ParameterStatus for the settings that have changed.
    void reportSettings(Session session) {
        if (undeliverable != null) {
            return;
        }
        session.settings()
                .report((name, value) -> {
                    out.begin('S')
                            .put(encoding().encode(name))
                            .put(0)
                            .put(encoding().encodeEscaped(value))
                            .put(0);
                    finish();
                });
    }

    /// Sends ReadyForQuery, and what is due before it.
    void ready(Session session) throws IOException {
        writeReady(session);
        out.flush();
    }

    void writeReady(Session session) throws IOException {
        session.idle();
        if (session.state() == 'I') {
            deliver(session);
        }
        if (undeliverable != null) {
            return;
        }
        reportSettings(session);
        out.begin('Z').put(session.state()).finish();
    }

    /// Writes the notifications that wait. As in PostgreSQL, a notification that the client's
    /// encoding cannot express ends the session, so that the client knows that it has missed one.
    void deliver(Session session) throws IOException {
        try {
            if (undeliverable == null) {
                writeNotifications(session);
            }
        } catch (SqlException e) {
            out.abandon();
            undeliverable = e;
            terminate();
        }
    }

    /// Returns the error of the notification that has ended the session, if one has.
    @Nullable SqlException undeliverable() {
        return undeliverable;
    }

    private void writeNotifications(Session session) throws IOException {
        for (var next = session.context().inbox.poll();
                next != null;
                next = session.context().inbox.poll()) {
            out.begin('A')
                    .putInt(next.processId())
                    .put(encoding().encode(next.channel()))
                    .put(0)
                    .put(encoding().encode(next.payload()))
                    .put(0)
                    .finish();
        }
    }

    @Override
    public void columns(List<ResultColumn> columns, short[] formats) {

        out.begin('T').putShort(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            var column = columns.get(i);
            out.put(encoding().encode(column.name()))
                    .put(0)
                    .putInt(column.table())
                    .putShort(column.attribute())
                    .putInt(column.type().oid())
                    .putShort(column.type().length())
                    .putInt(column.typmod())
                    .putShort(ValueWriter.isBinary(formats, i) ? 1 : 0);
        }
        finish();
    }

    private Formats texts() {
        var open = session;
        return open == null ? Formats.DEFAULT : open.context().env.formats();
    }

    @Override
    public void row(List<ResultColumn> columns, short[] formats, @Nullable Object[] values) {
        ValueWriter.writeRow(out, columns, formats, values, texts());
        finish();
    }

    @Override
    public void functionResult(ResultColumn column, short format, @Nullable Object value) {

        boolean isBinary = ValueWriter.isBinary(new short[] {format}, 0);
        out.begin('V');
        ValueWriter.write(out, column.type(), isBinary, value, texts());
        finish();
    }

    @Override
    public void complete(String tag) {
        out.begin('C').put(encoding().encode(tag)).put(0);
        finish();
    }

    @Override
    public void sendNotice(Notice notice) {
        if (session != null) {
            session.context().log.notice(notice);
        }
        sendLogged(notice);
    }

    @Override
    public void audit(AuditedChange change) {
        if (login != null) {
            SessionReports.audit(login, change);
        }
    }

    @Override
    public void completeEmpty() {
        signal('I');
    }

    @Override
    public void suspend() {
        signal('s');
    }

    @Override
    public void sendLogged(Notice notice) {
        if (session == null || !SessionReports.isWanted(notice, session.settings())) {
            return;
        }
        try {
            ErrorMessage.notice(out, notice, encoding());
            // Outside a transaction block the statement may run again, while nothing has been sent.
            // So its notices wait, unless the statement takes long or the session turns to its
            // client.
            if (session.state() == 'T') {
                out.flush();
            } else {
                out.markNotice();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void notifyLater() {
        onNotification.run();
    }

    @Override
    public void ifIdle(Runnable work) {
        idle.execute(work);
    }

    @Override
    public boolean hasUnreadInput() {
        return in.isInputWaiting();
    }

    @Override
    public void terminate() {
        onTerminate.run();
    }

    @Override
    public long position() {
        return out.position();
    }

    @Override
    public boolean rewind(long position) {
        return out.rewind(position);
    }

    @Override
    public CopySource copyIn(boolean isBinary, int columns) {
        return CopyStream.in(in, out, encoding(), isBinary, columns, isLost);
    }

    @Override
    public CopySink copyOut(boolean isBinary, int columns) {
        return CopyStream.out(out, isBinary, columns);
    }

    void allowStreams(ReplicationStream allowed) {
        stream = allowed;
    }

    @Nullable ReplicationStream stream() {
        return stream;
    }

    @Override
    public CopyBoth copyBoth(long timeoutMillis) {
        return Objects.requireNonNull(stream).open(timeoutMillis);
    }

    private void signal(char type) {
        out.begin(type);
        finish();
    }

    /// Ends a message.
    void finish() {
        out.finishUnchecked();
    }
}
