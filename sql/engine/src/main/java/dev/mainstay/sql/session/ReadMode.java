package dev.mainstay.sql.session;

import dev.mainstay.sql.setting.LsnSetting;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.store.Recency;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Derives a session's [Recency] from `ha.read_mode` and its related settings, and caches it.
final class ReadMode {
    private final SessionSettings settings;
    private final Sessions node;
    private Recency recency = Recency.STRICT;

    /// What `auto` means on a standby if [Sessions#areStandbysFresh]; null in another mode or role.
    private @Nullable Recency leased;

    /// The settings' change count and the standby state from which `recency` was derived.
    private int changes = -1;

    private boolean wasLocal;

    ReadMode(SessionSettings settings, Sessions node) {
        this.node = node;
        this.settings = settings;
    }

    /// @param isLocal whether the session was a standby when the transaction began
    Recency recency(boolean isLocal) {
        if (changes != settings.changes() || wasLocal != isLocal) {
            changes = settings.changes();
            wasLocal = isLocal;
            var name = settings.get("ha.read_mode");
            recency = recency(mode(name));
            leased = isLocal && name.equals("auto") ? recency(Recency.Mode.LEASED) : null;
        }
        // Asked for each statement, so that a session that was shown `all` never reads stale data.
        return leased != null && node.areStandbysFresh() ? leased : recency;
    }

    private Recency recency(Recency.Mode mode) {
        return new Recency(
                mode,
                settings.number("ha.max_staleness"),
                Recency.WhenStale.valueOf(settings.get("ha.stale_action").toUpperCase(Locale.ROOT)),
                LsnSetting.parse(settings.get("ha.min_lsn")));
    }

    private Recency.Mode mode(String name) {
        if (name.equals("auto")) {
            return wasLocal ? Recency.Mode.LOCAL : Recency.Mode.LEASED;
        }
        return Recency.Mode.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
