package dev.mainstay.sql.session;

import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a session's answers go. Called on the session's thread.
public interface SessionClient {

    /// What the rows that follow consist of.
    ///
    /// @param formats 0 is text, 1 binary: one a column, one for all, or none for text
    void columns(List<ResultColumn> columns, short[] formats);

    void row(List<ResultColumn> columns, short[] formats, @Nullable Object[] values);

    /// A statement is done; `tag` as `INSERT 0 1`.
    void complete(String tag);

    /// The statement that is done has changed what others rely on: for whoever keeps a journal.
    default void note(AuditedChange change) {}

    /// The text had no statement.
    void completeEmpty();

    /// A portal has more rows than were asked for.
    void suspend();

    void tell(Notice notice);

    /// The session shall end: a wait for the client must end too. Called by any thread.
    void terminate();

    /// There are notifications for an idle session. Called by any thread, must not block.
    void notifyLater();

    /// Does something to the session if that waits for its client, and keeps it waiting meanwhile;
    /// else nothing is done. Called by any other thread.
    default void ifIdle(Runnable work) {}

    /// A place in what was sent until now, to which [#rewind] may go back.
    long position();

    /// Takes back everything behind a position; false if some of it has left.
    boolean rewind(long position);

    /// COPY FROM STDIN begins: the client sends.
    CopySource copyIn(boolean isBinary, int columns);

    /// COPY TO STDOUT begins: the client receives.
    CopySink copyOut(boolean isBinary, int columns);
}
