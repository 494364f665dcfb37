package dev.mainstay.sql.session;

import dev.mainstay.sql.setting.LsnSetting;
import dev.mainstay.sql.setting.SessionSettings;
import dev.mainstay.sql.txn.store.Recency;
import java.util.Locale;

/// Derives a session's [Recency] from `ha.read_mode` and its related settings, and caches it.
final class ReadMode {
    private final SessionSettings settings;
    private Recency recency = Recency.STRICT;

    /// The settings' change count and the standby state from which `recency` was derived.
    private int changes = -1;

    private boolean wasLocal;

    ReadMode(SessionSettings settings) {
        this.settings = settings;
    }

    /// @param isLocal whether the session was a standby when the transaction began
    Recency recency(boolean isLocal) {
        if (changes != settings.changes() || wasLocal != isLocal) {
            changes = settings.changes();
            wasLocal = isLocal;
            recency =
                    new Recency(
                            mode(settings.get("ha.read_mode")),
                            settings.number("ha.max_staleness"),
                            Recency.WhenStale.valueOf(
                                    settings.get("ha.stale_action").toUpperCase(Locale.ROOT)),
                            LsnSetting.parse(settings.get("ha.min_lsn")));
        }
        return recency;
    }

    private Recency.Mode mode(String name) {
        if (name.equals("auto")) {
            return wasLocal ? Recency.Mode.LOCAL : Recency.Mode.LEASED;
        }
        return Recency.Mode.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
