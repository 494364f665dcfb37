package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.service.NotificationChannels;
import dev.mainstay.sql.session.notify.Notification;
import dev.mainstay.sql.session.notify.NotificationBroadcast;
import dev.mainstay.sql.type.Texts;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A session's LISTEN channels and its transaction's pending notifications. LISTEN, UNLISTEN and
/// NOTIFY all take effect at commit.
public final class ListenState implements NotificationChannels {

    private static final int CHANNEL_BYTES_MAX = 63;
    private static final int PAYLOAD_BYTES_MAX = 7_999;

    /// The limit for one transaction, whose notifications form a single value in the log.
    private static final long SENT_BYTES_MAX = 10 << 20;

    private final SessionContext context;
    private final Set<String> channels = new LinkedHashSet<>();

    /// A pending LISTEN, or UNLISTEN if `isEnd`. A null channel means all channels.
    private record Change(@Nullable String channel, boolean isEnd) {}

    private final List<Change> changes = new ArrayList<>();
    private final LinkedHashSet<Notification> sent = new LinkedHashSet<>();
    private long sentBytes;

    /// Whether the session is already subscribed to channels whose LISTEN has not committed yet.
    private boolean hasUncommittedListen;

    ListenState(SessionContext context) {
        this.context = context;
    }

    @Override
    public void send(String channel, String payload) {
        context.modes.checkNotStandby("NOTIFY");
        if (channel.isEmpty()) {
            throw SqlErrors.invalidParameter("channel name cannot be empty");
        }
        if (Texts.byteLength(channel) > CHANNEL_BYTES_MAX) {
            throw SqlErrors.invalidParameter("channel name too long");
        }
        if (Texts.byteLength(payload) > PAYLOAD_BYTES_MAX) {
            throw SqlErrors.invalidParameter("payload string too long");
        }
        var notification = new Notification(context.processId, channel, payload);
        if (sent.contains(notification)) {
            return;
        }
        long total =
                sentBytes
                        + 3L * Integer.BYTES
                        + Texts.byteLength(channel)
                        + Texts.byteLength(payload);
        if (total > SENT_BYTES_MAX) {
            throw SqlErrors.limitExceeded("too many notifications in the NOTIFY queue")
                    .withDetail("One transaction may send " + (SENT_BYTES_MAX >> 20) + " MB.");
        }
        sent.add(notification);
        sentBytes = total;
    }

    boolean hasNotifications() {
        return !sent.isEmpty();
    }

    /// Sets a savepoint. Returns an action that undoes all later LISTEN, UNLISTEN and NOTIFY.
    public Runnable mark() {
        int changeCount = changes.size();
        int sentCount = sent.size();
        long bytes = sentBytes;
        return () -> {
            changes.subList(changeCount, changes.size()).clear();
            while (sent.size() > sentCount) {
                sent.removeLast();
            }
            sentBytes = bytes;
        };
    }

    @Override
    public List<String> listening() {
        return List.copyOf(channels);
    }

    /// Returns whether the session listens, or will when the current commit has ended.
    boolean mayListen() {
        return hasUncommittedListen || !channels.isEmpty();
    }

    public void listen(String channel) {
        changes.add(new Change(channel, false));
    }

    public void unlisten(@Nullable String channel) {
        changes.add(new Change(channel, true));
    }

    /// Adds the notifications to the transaction's writes, just before it commits.
    void write() {
        if (changes.isEmpty() && sent.isEmpty()) {
            return;
        }
        // A session also receives what the transaction of its LISTEN sends.
        var soon = new LinkedHashSet<>(channels);
        for (var change : changes) {
            var channel = change.channel();
            if (channel != null && !change.isEnd()) {
                soon.add(channel);
            }
        }
        if (soon.size() > channels.size()) {
            hasUncommittedListen = true;
            context.node.broadcast().listen(context.inbox, context.databaseOid, soon);
        }
        if (!sent.isEmpty()) {
            context.transaction()
                    .put(
                            CatalogKeys.messages(context.databaseOid).toByteArray(),
                            NotificationBroadcast.encode(sent));
        }
    }

    /// Applies the changes after the commit. The session receives its own notifications before
    /// ReadyForQuery.
    void commit() {
        hasUncommittedListen = false;
        if (!changes.isEmpty()) {
            changes.forEach(this::apply);
            changes.clear();
            context.node.broadcast().listen(context.inbox, context.databaseOid, channels);
        }
        if (!sent.isEmpty()) {
            sent.clear();
            sentBytes = 0;
            context.node.broadcast().deliver();
        }
    }

    private void apply(Change change) {
        var channel = change.channel();
        if (channel == null) {
            channels.clear();
        } else if (change.isEnd()) {
            channels.remove(channel);
        } else {
            channels.add(channel);
        }
    }

    void rollback() {
        if (hasUncommittedListen) {
            hasUncommittedListen = false;
            context.node.broadcast().listen(context.inbox, context.databaseOid, channels);
        }
        changes.clear();
        sent.clear();
        sentBytes = 0;
    }

    void close() {
        if (!channels.isEmpty()) {
            context.node.broadcast().listen(context.inbox, context.databaseOid, Set.of());
        }
        context.inbox.clear();
    }
}
