package dev.mainstay.sql.session.client;

import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.decode.CopyBoth;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.statement.ResultColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Receives a session's results, one method for each backend message. Called on the session's
/// thread unless a method says otherwise.
public interface SessionClient {

    /// Sends RowDescription.
    ///
    /// @param formats 0 for text, 1 for binary: one per column, one for all columns, or none for
    ///   text
    void columns(List<ResultColumn> columns, short[] formats);

    void row(List<ResultColumn> columns, short[] formats, @Nullable Object[] values);

    /// Sends FunctionCallResponse.
    default void functionResult(ResultColumn column, short format, @Nullable Object value) {
        throw SqlException.unsupported("a function call of this client");
    }

    /// Sends CommandComplete, with a tag such as `INSERT 0 1`.
    void complete(String tag);

    /// Reports a completed change for the audit log.
    default void audit(AuditedChange change) {}

    /// Sends a notice that the session has logged by itself. [#sendNotice] also logs its notice.
    default void sendLogged(Notice notice) {}

    /// Returns whether the client is the worker of a subscription with `mirror = true`.
    default boolean isMirror() {
        return false;
    }

    /// Returns whether the client is the console. Its sessions count toward no connection limit, so
    /// that an operator can look at a node that is full.
    default boolean isConsole() {
        return false;
    }

    /// Returns whether the client's work counts in statistics and metrics.
    default boolean isCounted() {
        return !isConsole();
    }

    /// Returns whether `ha.activity` lists the session, and so whether it keeps its database from
    /// being dropped, renamed or copied. A session that is not listed must change nothing.
    default boolean isListed() {
        return true;
    }

    /// Returns false if the protocol begins and ends the transaction, so that no statement may.
    default boolean mayControlTransaction() {
        return true;
    }

    /// Sends EmptyQueryResponse.
    void completeEmpty();

    /// Sends PortalSuspended.
    void suspend();

    void sendNotice(Notice notice);

    /// Terminates the connection, and ends any wait for the client. Called by any thread.
    void terminate();

    /// Returns whether bytes of the client have arrived that the session's thread has not read.
    /// Called by any thread; must not block.
    default boolean hasUnreadInput() {
        return false;
    }

    /// Returns whether the session waits until the client reads. Called by any thread.
    default boolean isWriteBlocked() {
        return false;
    }

    /// Signals that notifications are queued for the session. Called by any thread; must not block.
    void notifyLater();

    /// Runs `work` if the session is waiting for its client, and keeps it waiting meanwhile.
    /// Otherwise does nothing. Called by other threads.
    default void ifIdle(Runnable work) {}

    /// Returns the current position in the output, for [#rewind].
    long position();

    /// Discards the output after a position. Returns false if part of it has already been sent.
    boolean rewind(long position);

    /// Begins COPY FROM STDIN.
    CopySource copyIn(boolean isBinary, int columns);

    /// Begins COPY TO STDOUT.
    CopySink copyOut(boolean isBinary, int columns);

    /// Begins the stream of START_REPLICATION.
    ///
    /// @param timeoutMillis the connection is closed if the client neither reads nor writes for so
    ///   long; 0 for no limit
    default CopyBoth copyBoth(long timeoutMillis) {
        throw SqlException.unsupported("streaming to this client");
    }
}
