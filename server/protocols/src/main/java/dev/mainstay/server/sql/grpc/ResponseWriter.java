package dev.mainstay.server.sql.grpc;

import com.google.protobuf.UnsafeByteOperations;
import dev.mainstay.client.proto.SqlColumn;
import dev.mainstay.client.proto.SqlDone;
import dev.mainstay.client.proto.SqlNotification;
import dev.mainstay.client.proto.SqlResponse;
import dev.mainstay.client.proto.SqlTuple;
import dev.mainstay.client.proto.SqlValue;
import dev.mainstay.server.pgwire.SessionReports;
import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.StatementErrors;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.client.AuditedChange;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Writes a session's results as responses. It collects a few kilobytes before it sends them, so a
/// small result is one message, and the session can take it back to retry a statement.
final class ResponseWriter implements SessionClient {

    private static final int FLUSH_BYTES = 32 << 10;

    private final CallStream stream;
    private final Runnable onTerminate;
    private final Executor idle;

    /// One part for each row, command tag and so on. [#flush] merges those of a statement.
    private final List<SqlResponse> parts = new ArrayList<>();

    private long bytes;
    private long sentParts;
    private boolean hasTextResults;

    /// Whether the service has begun a transaction, and whether its own statement is running.
    private boolean isManaged;

    private boolean isControlling;

    /// Null before the login and after the end. Volatile: written by the session's thread.
    private volatile @Nullable Session session;

    ResponseWriter(CallStream stream, Runnable onTerminate, Executor idle) {
        this.stream = stream;
        this.onTerminate = onTerminate;
        this.idle = idle;
    }

    void open(Session opened) {
        session = opened;
    }

    @Nullable Session session() {
        return session;
    }

    void closeSession() {
        var closing = session;
        session = null;
        if (closing != null) {
            closing.idle();
            closing.close();
        }
    }

    private SessionContext context() {
        return Objects.requireNonNull(session).context();
    }

    void setTextResults(boolean isText) {
        hasTextResults = isText;
    }

    /// Runs the service's own BEGIN or COMMIT, whose tag the client does not get. From then on, the
    /// client's statements cannot end the transaction.
    void controlTransaction(Runnable statement) {
        isControlling = true;
        try {
            statement.run();
            isManaged = true;
        } finally {
            isControlling = false;
        }
    }

    /// Returns whether the field `begin` has begun the transaction.
    boolean isManaged() {
        return isManaged;
    }

    @Override
    public boolean mayControlTransaction() {
        return !isManaged || isControlling;
    }

    @Override
    public void columns(List<ResultColumn> columns, short[] formats) {
        var part = SqlResponse.newBuilder();
        for (var column : columns) {
            part.addColumns(
                    SqlColumn.newBuilder()
                            .setName(column.name())
                            .setType(TypeNames.format(column.type()))
                            .setTypeOid(column.type().oid()));
        }
        add(part);
    }

    @Override
    public void row(List<ResultColumn> columns, short[] formats, @Nullable Object[] values) {
        var texts = context().env.formats();
        var row = SqlTuple.newBuilder();
        for (int i = 0; i < columns.size(); i++) {
            row.addValues(value(columns.get(i).type(), values[i], texts));
        }
        add(SqlResponse.newBuilder().addRows(row));
    }

    private SqlValue.Builder value(PgType type, @Nullable Object value, Formats texts) {
        var wire = SqlValue.newBuilder();
        if (value == null) {
            return wire;
        }
        return switch (hasTextResults ? Oids.TEXT : type.oid()) {
            case Oids.INT2, Oids.INT4, Oids.INT8 -> wire.setInteger(((Number) value).longValue());
            case Oids.FLOAT4, Oids.FLOAT8 -> wire.setReal(((Number) value).doubleValue());
            case Oids.BOOL -> wire.setBoolean((Boolean) value);
            case Oids.BYTEA ->
                    wire.setBinary(UnsafeByteOperations.unsafeWrap(((Bytes) value).bytes()));
            default -> wire.setText(type.codec().format(value, texts));
        };
    }

    @Override
    public void complete(String tag) {
        if (isControlling) {
            return;
        }
        var last = tag.substring(tag.lastIndexOf(' ') + 1);
        long count = Character.isDigit(last.charAt(0)) ? Long.parseLong(last) : 0;
        add(SqlResponse.newBuilder().setCommandTag(tag).setRowCount(count));
    }

    @Override
    public void completeEmpty() {}

    @Override
    public void suspend() {
        throw new AssertionError("a portal runs to its end");
    }

    @Override
    public void sendNotice(Notice notice) {
        if (session != null) {
            context().log.notice(notice);
        }
        sendLogged(notice);
    }

    @Override
    public void sendLogged(Notice notice) {
        if (session != null && SessionReports.isWanted(notice, context().settings)) {
            var report = SqlReports.of(notice.severity().name(), notice.body());
            add(SqlResponse.newBuilder().addNotices(report));
        }
    }

    @Override
    public void audit(AuditedChange change) {
        SessionReports.audit(context().login, change);
    }

    /// Sends the last response to a request.
    void finish(@Nullable SqlException error, long revision) {
        var status =
                switch (Objects.requireNonNull(session).state()) {
                    case 'T' -> SqlDone.TransactionStatus.OPEN;
                    case 'E' -> SqlDone.TransactionStatus.FAILED;
                    default -> SqlDone.TransactionStatus.IDLE;
                };
        if (status == SqlDone.TransactionStatus.IDLE) {
            addNotifications();
        }
        var last = SqlResponse.newBuilder();
        if (error != null) {
            last.setError(SqlReports.of("ERROR", error));
        }
        last.setDone(
                SqlDone.newBuilder()
                        .setTransaction(status)
                        .setRevision(revision)
                        .setIdempotencyKey(context().settings.get("ha.idempotency_key")));
        parts.add(last.build());
        flush();
    }

    private void addNotifications() {
        var inbox = context().inbox;
        for (var next = inbox.poll(); next != null; next = inbox.poll()) {
            var notification =
                    SqlNotification.newBuilder()
                            .setChannel(next.channel())
                            .setPayload(next.payload())
                            .setProcessId(next.processId());
            add(SqlResponse.newBuilder().addNotifications(notification));
        }
    }

    private void add(SqlResponse.Builder part) {
        parts.add(part.build());
        bytes += parts.getLast().getSerializedSize();
        if (bytes >= FLUSH_BYTES) {
            flush();
        }
    }

    private void flush() {
        boolean hasWritten = Objects.requireNonNull(session).hasChanges();
        var response = SqlResponse.newBuilder();
        try {
            for (var part : parts) {
                if (!response.getCommandTag().isEmpty() && (!part.hasDone() || part.hasError())) {
                    stream.send(response.setHasWritten(hasWritten).build());
                    response.clear();
                }
                response.mergeFrom(part);
            }
            stream.send(response.setHasWritten(hasWritten).build());
        } finally {
            sentParts += parts.size();
            parts.clear();
            bytes = 0;
        }
    }

    @Override
    public long position() {
        return sentParts + parts.size();
    }

    @Override
    public boolean rewind(long position) {
        if (position < sentParts) {
            return false;
        }
        while (position() > position) {
            bytes -= parts.removeLast().getSerializedSize();
        }
        return true;
    }

    @Override
    public void terminate() {
        stream.end(StatementErrors.terminated());
        onTerminate.run();
    }

    @Override
    public boolean hasUnreadInput() {
        return stream.hasRequest();
    }

    @Override
    public boolean isWriteBlocked() {
        return stream.isWaitingForRoom();
    }

    /// Does nothing: notifications wait for the end of the next request.
    @Override
    public void notifyLater() {}

    @Override
    public void ifIdle(Runnable work) {
        idle.execute(work);
    }

    @Override
    public CopySource copyIn(boolean isBinary, int columns) {
        throw noCopy();
    }

    @Override
    public CopySink copyOut(boolean isBinary, int columns) {
        throw noCopy();
    }

    private static SqlException noCopy() {
        return SqlErrors.notSupported("COPY is not supported over gRPC")
                .withHint("Use a batch or a query, or connect to the SQL port.");
    }
}
