package dev.mainstay.sql.ddl.replication;

import dev.mainstay.sql.catalog.Subscription;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mutable copy of a [Subscription], while DDL changes it.
final class SubscriptionDraft {
    private final Subscription before;
    String name;
    int owner;
    String connInfo;
    @Nullable String slot;
    List<String> publications;
    boolean isEnabled;
    boolean isBinary;
    boolean isStreaming;
    boolean disablesOnError;
    String synchronousCommit;
    boolean isMirror;
    long uptoLsn;
    long cluster;
    Subscription.NewerOptions newer;

    SubscriptionDraft(Subscription before) {
        this.before = before;
        name = before.name();
        owner = before.owner();
        connInfo = before.connInfo();
        slot = before.slot();
        publications = before.publications();
        isEnabled = before.options().isEnabled();
        isBinary = before.options().isBinary();
        isStreaming = before.options().isStreaming();
        disablesOnError = before.options().disablesOnError();
        synchronousCommit = before.options().synchronousCommit();
        isMirror = before.options().isMirror();
        uptoLsn = before.options().uptoLsn();
        cluster = before.cluster();
        newer = before.newer();
    }

    Subscription build() {
        return new Subscription(
                before.oid(),
                before.database(),
                name,
                owner,
                connInfo,
                slot,
                publications,
                new Subscription.Options(
                        isEnabled,
                        isBinary,
                        isStreaming,
                        disablesOnError,
                        synchronousCommit,
                        isMirror,
                        uptoLsn),
                cluster,
                before.version() + 1,
                newer);
    }
}
