package dev.mainstay.server.movein;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;

/// These tests open no connection.
class ServerAddressTest {
    private static final ServerAddress SOURCE =
            ServerAddress.ofSource("postgresql://ann:it%27s%5Csecret@127.0.0.1/shop");

    @Test
    void thePassword_isOnlyInTheSubscriptionsText() {
        assertThat(SOURCE).hasToString("127.0.0.1:5432/shop");
        assertThat(SOURCE.withoutPassword()).contains("user='ann'").doesNotContain("secret");
        assertThat(ServerAddress.ofSource(SOURCE.withPassword()).password())
                .contains("it's\\secret");
    }

    @Test
    void aMalformedAddress_isNotQuoted() {
        for (var text : new String[] {"postgresql://a:secret%@h/d", "postgresql://a:secret/@h/d"}) {
            assertThatThrownBy(() -> ServerAddress.ofSource(text))
                    .hasMessage(
                            "the source is not of the form postgresql://USER@HOST:PORT/DATABASE");
        }
    }

    @Test
    void theTarget_takesItsDefaultsFromTheEnvironment_andTheSource() {
        var environment =
                Map.of("PGHOST", "127.0.0.2,127.0.0.3", "PGPORT", "1,2", "PGPASSWORD", "p");

        assertThat(ServerAddress.ofTarget("", Map.of(), SOURCE)).hasToString("127.0.0.1:7400/shop");
        var named = ServerAddress.ofTarget("dbname=other", environment, SOURCE);
        assertThat(named).hasToString("127.0.0.2:1,127.0.0.3:2/other");
        assertThat(named.password()).contains("p");
        assertThat(
                        ServerAddress.ofTarget(
                                "postgresql://127.0.0.4,127.0.0.5:9", environment, SOURCE))
                .hasToString("127.0.0.4:7400,127.0.0.5:9/shop");
    }
}
