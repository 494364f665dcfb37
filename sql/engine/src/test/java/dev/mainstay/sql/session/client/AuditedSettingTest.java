package dev.mainstay.sql.session.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.log.Secrets;
import org.junit.jupiter.api.Test;

class AuditedSettingTest {

    @Test
    void aSettingsValue_isShownUpToItsPassword() {
        assertThat(Secrets.shownSetting("app.db_Password", "sesame")).isEqualTo("...");
        assertThat(Secrets.shownSetting("app.link", "host=a password=sesame"))
                .isEqualTo("host=a password ...");
        assertThat(Secrets.shownSetting("password_encryption", "md5")).isEqualTo("md5");
    }
}
