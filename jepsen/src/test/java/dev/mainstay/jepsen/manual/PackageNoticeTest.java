package dev.mainstay.jepsen.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the package's `NOTICE` with the jars that `bin/package` takes from the build.
@Tag("blackbox")
class PackageNoticeTest {

    private static final String OURS = "(support|consensus|statemachine|sql|client|server)-.*";

    @ParameterizedTest
    @ValueSource(strings = {"server/target/lib", "jepsen/target/lib"})
    void theNotice_namesEveryLibrary(String folder) throws IOException {
        var notice = Files.readString(ManualPage.CHECKOUT.resolve("server/src/package/NOTICE"));
        var prefixes =
                Pattern.compile("(?m)^(\\S+)\\* ")
                        .matcher(notice)
                        .results()
                        .map(line -> line.group(1))
                        .toList();
        try (var files = Files.list(ManualPage.CHECKOUT.resolve(folder))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".jar") && !name.matches(OURS))
                    .isNotEmpty()
                    .allMatch(name -> prefixes.stream().anyMatch(name::startsWith));
        }
    }
}
