package dev.mainstay.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.server.security.Privilege;
import org.junit.jupiter.api.Test;

class CheckTest {

    @Test
    void everyHealthCheck_isOpenToAnybody() {
        assertThat(Check.BY_PATH.keySet())
                .isNotEmpty()
                .allMatch(path -> Privilege.ofPage(path) == Privilege.ANYBODY);
    }
}
