package dev.mainstay.server.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.consensus.LogPosition;
import dev.mainstay.server.group.Epoch.Cause;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The history of a state that this release and release 0.4 have changed in turn.
class EpochSettingsTest {

    private static final String PROMOTIONS = "site.timelines";
    private static final String ANCESTORS = "site.ancestry";

    private final Map<String, String> settings = new HashMap<>();

    private Epochs read() {
        return EpochSettings.read(name -> settings.getOrDefault(name, ""));
    }

    private Epochs storeReplacement() {
        var epochs =
                Epochs.NONE
                        .withDatabase(7)
                        .then(new Epoch(5, Cause.REPLACEMENT, 3, 7, 900, LogPosition.NONE, 0));
        settings.putAll(EpochSettings.of(epochs));
        return epochs;
    }

    @Test
    void theSettingsOfOldReleases_giveAHistoryWithoutClaims_andAreWrittenBackUnchanged() {
        assertThat(read()).isEqualTo(Epochs.NONE);
        settings.put(PROMOTIONS, "origin 5\n-11 2 40 0 3\n13 3 90 77 4");
        settings.put(ANCESTORS, "900 true 7 -8");

        assertThat(read().number()).isEqualTo(3);
        assertThat(read().isClaimed()).isFalse();
        assertThat(read().ancestors()).containsExactly(7L, -8L);
        assertThat(EpochSettings.of(read())).containsAllEntriesOf(settings);
    }

    @Test
    void aPromotionByRelease04_continuesTheDatabase() {
        assertThat(storeReplacement()).isEqualTo(read());
        assertThat(settings).containsEntry(ANCESTORS, "900 true 7");
        settings.put(PROMOTIONS, "11 2 40 0 3");

        assertThat(read().databaseId(8)).isEqualTo(7);
        assertThat(read().number()).isEqualTo(6);
        assertThat(read().timeline()).isEqualTo(2);
        assertThat(read().isClaimed()).isFalse();
    }

    @Test
    void aRestoreByRelease04_beginsADatabase() {
        var _ = storeReplacement();
        settings.put(ANCESTORS, "950 false 7 8");

        assertThat(read().databaseId(9)).isEqualTo(9);
        assertThat(read().isClaimed()).isFalse();
    }
}
