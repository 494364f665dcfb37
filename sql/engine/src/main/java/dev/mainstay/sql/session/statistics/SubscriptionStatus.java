package dev.mainstay.sql.session.statistics;

import dev.mainstay.sql.service.SessionClock;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A worker's row of `pg_stat_subscription`. The worker's threads write it, and any thread reads
/// it. Times are microseconds since 2000-01-01 UTC, and 0 stands for NULL.
public final class SubscriptionStatus {
    private final int subscription;
    private final int processId;

    // Volatile, as all that follow: written by the worker or by its receiver.
    private volatile int copiedTable;
    private volatile long receivedLsn;
    private volatile long sendMicros;
    private volatile long receiptMicros;
    private volatile long endLsn;
    private volatile long endMicros;

    public SubscriptionStatus(int subscription, int processId) {
        this.subscription = subscription;
        this.processId = processId;
    }

    public int subscription() {
        return subscription;
    }

    /// Names the table that is being copied; 0 for none.
    public void setCopiedTable(int table) {
        copiedTable = table;
    }

    /// Records a message of the publisher.
    public void noteMessage(long lsn, long sentMicros, boolean isKeepalive) {
        receivedLsn = lsn;
        sendMicros = sentMicros;
        receiptMicros = SessionClock.micros();
        if (isKeepalive) {
            endLsn = lsn;
            endMicros = sentMicros;
        }
    }

    public Map<String, @Nullable Object> row() {
        var row = new HashMap<String, @Nullable Object>();
        row.put("subid", Integer.toUnsignedLong(subscription));
        row.put("pid", processId);
        row.put("relid", Integer.toUnsignedLong(copiedTable));
        row.put("received_lsn", receivedLsn);
        row.put("last_msg_send_time", sendMicros);
        row.put("last_msg_receipt_time", receiptMicros);
        row.put("latest_end_lsn", endLsn);
        row.put("latest_end_time", endMicros);
        row.values().removeIf(value -> value instanceof Long number && number == 0);
        return row;
    }
}
