package dev.mainstay.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LoggedEventTest {

    private static final String KEY = "for the database: app.key";

    /// An event as release 0.5 stores it.
    private final LoggedEvent old =
            LoggedEvent.decode(
                    """
                    event=setting
                    detail=work_mem = 8192 (was 64), for the database: app.key = a, sesame = b
                    setting.work_mem=8192
                    setting.for the database: app.key=a, sesame = b
                    """
                            .getBytes(UTF_8));

    @Test
    void aStoredSecret_isNeitherShownNorPassedOn() {
        assertThat(old.event().detail()).isEqualTo("work_mem = 8192 (was 64), " + KEY + " ...");
        assertThat(new String(old.encode(), UTF_8)).doesNotContain("sesame");
    }

    @Test
    void aChangeOfASecret_isDescribedWithoutItsValues() {
        var event = LoggedEvent.decode(old.encode());

        assertThat(event.changed(Map.of("work_mem", "8192", KEY, "a, sesame = b"))).isNull();
        assertThat(event.changed(Map.of("work_mem", "64", KEY, "other")))
                .isEqualTo(KEY + " is set, work_mem = 64 (was 8192)");
        assertThat(event.changed(Map.of()))
                .isEqualTo(KEY + " is reset, work_mem is reset (was 8192)");
    }
}
