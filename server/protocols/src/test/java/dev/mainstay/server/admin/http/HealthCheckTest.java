package dev.mainstay.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.security.Right;
import org.junit.jupiter.api.Test;

class HealthCheckTest {

    @Test
    void everyHealthCheck_isOpenToAnybody() {
        assertThat(HealthCheck.BY_PATH.keySet())
                .isNotEmpty()
                .allMatch(path -> Right.ofPage(path) == Right.HEALTH);
    }
}
