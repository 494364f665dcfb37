package dev.mainstay.sql.session.subscription;

import dev.mainstay.sql.copy.CopySource;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.session.DiscardingClient;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of a [SubscriptionSession]. It supplies the data of COPY, and discards all results.
public final class SubscriptionClient extends DiscardingClient {
    private final Runnable onTerminate;
    private final Consumer<Notice> onNotice;

    /// The data of the next COPY.
    @Nullable CopySource rows;

    SubscriptionClient(Runnable onTerminate, Consumer<Notice> onNotice) {
        this.onTerminate = onTerminate;
        this.onNotice = onNotice;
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
