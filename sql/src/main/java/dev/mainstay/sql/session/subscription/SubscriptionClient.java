package dev.mainstay.sql.session.subscription;

import dev.mainstay.sql.copy.CopySink;
import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.session.ResultColumn;
import dev.mainstay.sql.session.SessionClient;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of a [SubscriptionSession]. It supplies the data of COPY, and discards all results.
public final class SubscriptionClient implements SessionClient {
    private final Runnable onTerminate;
    private final Consumer<Notice> onNotice;

    /// The data of the next COPY.
    @Nullable CopySource rows;

    SubscriptionClient(Runnable onTerminate, Consumer<Notice> onNotice) {
        this.onTerminate = onTerminate;
        this.onNotice = onNotice;
    }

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
    public void sendNotice(Notice notice) {
        onNotice.accept(notice);
    }

    @Override
    public void terminate() {
        onTerminate.run();
    }

    @Override
    public void notifyLater() {}

    @Override
    public long position() {
        return 0;
    }

    @Override
    public boolean rewind(long position) {
        return true;
    }

    @Override
    public CopySource copyIn(boolean isBinary, int columns) {
        return Objects.requireNonNull(rows);
    }

    @Override
    public CopySink copyOut(boolean isBinary, int columns) {
        throw new UnsupportedOperationException("COPY TO");
    }
}
