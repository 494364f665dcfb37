package dev.mainstay.server.movein;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.server.config.SavedAs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordFileTest {

    @Test
    void theFirstMatchingLineCounts_inEachFormOfUtf8(@TempDir Path folder) throws IOException {
        for (var form : SavedAs.values()) {
            var file =
                    form.write(
                            folder.resolve("pgpass"),
                            "\\:\\:1:5432:*:app:a\\:b\\\\\n# a comment\n*:*:shop:*:second\n");
            if (!form.isUtf8()) {
                assertThatThrownBy(() -> PasswordFile.find(file, List.of("db", "1", "shop", "app")))
                        .hasMessageContainingAll("pgpass", "UTF-8");
                continue;
            }

            assertThat(PasswordFile.find(file, List.of("::1", "5432", "shop", "app")))
                    .isEqualTo("a:b\\");
            assertThat(PasswordFile.find(file, List.of("db", "1", "shop", "app")))
                    .isEqualTo("second");
            assertThat(PasswordFile.find(file, List.of("db", "1", "other", "app"))).isNull();
        }
    }
}
