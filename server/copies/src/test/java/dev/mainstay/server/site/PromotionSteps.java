package dev.mainstay.server.site;

import dev.mainstay.consensus.CommittedEntry;
import dev.mainstay.consensus.Membership;
import dev.mainstay.server.archive.folder.ArchiveReader;
import dev.mainstay.server.archive.folder.EpochClaim;
import dev.mainstay.server.gateway.CascadingReplicas;
import dev.mainstay.server.group.Epochs;
import dev.mainstay.statemachine.Store;
import java.io.IOException;

/// The steps of a promotion that need no node, for the tests of other packages.
public final class PromotionSteps {

    private PromotionSteps() {}

    /// Returns why `site promote` refuses a standby of an archive; empty if it does not.
    public static String findUnread(ArchiveReader archive, Store store, boolean isReplaceable)
            throws IOException {
        return ArchiveTakeover.findUnread(
                archive, store.position().index(), Epochs.of(store), isReplaceable);
    }

    /// Returns the log entry that promotes a state.
    public static CommittedEntry entry(
            Store store, long cluster, Membership site, EpochClaim claim, long micros) {
        try (var view = store.openReadView()) {
            var replicas = new CascadingReplicas(cluster, () -> store);
            return new PromotionEntry(cluster, site, claim, false, false, replicas)
                    .after(view, micros);
        }
    }
}
