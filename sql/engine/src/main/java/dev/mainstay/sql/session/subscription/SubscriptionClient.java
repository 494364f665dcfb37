package dev.mainstay.sql.session.subscription;

import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.session.client.DiscardingClient;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of a [SubscriptionSession]. It supplies the data of COPY, and discards all results.
public final class SubscriptionClient extends DiscardingClient {
    private final boolean isMirror;
    private final Runnable onTerminate;
    private final Consumer<Notice> onNotice;

    /// The data of the next COPY.
    @Nullable CopySource rows;

    SubscriptionClient(boolean isMirror, Runnable onTerminate, Consumer<Notice> onNotice) {
        this.isMirror = isMirror;
        this.onTerminate = onTerminate;
        this.onNotice = onNotice;
    }

    @Override
    public boolean isMirror() {
        return isMirror;
    }

    @Override
    public void sendNotice(Notice notice) {
        onNotice.accept(notice);
    }

    @Override
    public void terminate() {
        onTerminate.run();
    }

    @Override
    public CopySource copyIn(boolean isBinary, int columns) {
        return Objects.requireNonNull(rows);
    }
}
