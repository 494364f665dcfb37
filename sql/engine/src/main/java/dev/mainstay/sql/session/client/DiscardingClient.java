package dev.mainstay.sql.session.client;

import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.session.statement.ResultColumn;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client that discards all results, for the statements that the node runs by itself.
public class DiscardingClient implements SessionClient {

    @Override
    public void columns(List<ResultColumn> columns, short[] formats) {}

    @Override
    public void row(List<ResultColumn> columns, short[] formats, @Nullable Object[] values) {}

    @Override
    public void complete(String tag) {}

    @Override
    public void completeEmpty() {}

    @Override
    public void suspend() {}

    @Override
    public void sendNotice(Notice notice) {}

    @Override
    public void terminate() {}

    @Override
    public void notifyLater() {}

    @Override
    public long position() {
        return 0;
    }

    /// Always succeeds, because nothing is ever sent.
    @Override
    public boolean rewind(long position) {
        return true;
    }

    @Override
    public CopySource copyIn(boolean isBinary, int columns) {
        throw new UnsupportedOperationException("COPY");
    }

    @Override
    public CopySink copyOut(boolean isBinary, int columns) {
        throw new UnsupportedOperationException("COPY");
    }
}
