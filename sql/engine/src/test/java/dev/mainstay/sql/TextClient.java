package dev.mainstay.sql;

import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.statement.ResultColumn;
import dev.mainstay.sql.type.Formats;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/// A client that writes answers down: a line a row, with `|` between the values, then the command's
/// tag; an error as `! SQLSTATE message`.
public final class TextClient implements SessionClient {
    /// The messages of all notices so far.
    public final List<String> notices = new CopyOnWriteArrayList<>();

    public volatile boolean isTerminated;

    /// What COPY FROM STDIN reads.
    public @Nullable CopySource copyData;

    private final StringBuilder text = new StringBuilder();
    private Formats formats = Formats.DEFAULT;

    /// What a session answers to a text.
    public String ask(Session session, String sql) {
        return ask(session, () -> session.query(sql));
    }

    /// What a session answers to some messages and a Sync.
    public String ask(Session session, Runnable messages) {
        text.setLength(0);
        formats = session.context().env.formats();
        try {
            messages.run();
            session.sync();
        } catch (SqlException e) {
            var error = session.fail(e);
            line("! " + error.code() + " " + error.getMessage());
            session.sync();
        }
        return text.toString();
    }

    public String text() {
        return text.toString();
    }

    public void line(String line) {
        text.append(line).append('\n');
    }

    @Override
    public void columns(List<ResultColumn> columns, short[] asked) {}

    @Override
    public void row(List<ResultColumn> columns, short[] asked, @Nullable Object[] values) {
        var line = new StringJoiner("|");
        for (int i = 0; i < columns.size(); i++) {
            var value = values[i];
            line.add(value == null ? "" : columns.get(i).type().codec().format(value, formats));
        }
        line(line.toString());
    }

    @Override
    public void complete(String tag) {
        line(tag);
    }

    @Override
    public void completeEmpty() {}

    @Override
    public void suspend() {}

    @Override
    public void sendNotice(Notice notice) {
        notices.add(String.valueOf(notice.body().getMessage()));
    }

    @Override
    public void terminate() {
        isTerminated = true;
    }

    @Override
    public void notifyLater() {}

    @Override
    public long position() {
        return text.length();
    }

    @Override
    public boolean rewind(long position) {
        text.setLength((int) position);
        return true;
    }

    @Override
    public CopySource copyIn(boolean isBinary, int columns) {
        if (copyData == null) {
            throw SqlException.unsupported("COPY");
        }
        return copyData;
    }

    @Override
    public CopySink copyOut(boolean isBinary, int columns) {
        throw SqlException.unsupported("COPY");
    }
}
