package dev.mainstay.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The examples that users copy.
class DocsTest {

    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @TempDir Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "README.md",
                "docs/reference/sdk.md",
                "docs/reference/jdbc.md",
                "docs/sql-over-grpc.md",
                "client/DESIGN.md"
            })
    void examples_compileAsTheyStand(String page) throws IOException, URISyntaxException {
        var examples = EXAMPLE.matcher(Files.readString(Path.of("..", page)));
        var source = new StringBuilder("import dev.mainstay.client.*;\n");
        source.append("import java.util.List;\n");
        source.append("import java.nio.file.*;\nimport java.time.Duration;\nclass Examples {\n");
        int count = 0;
        while (examples.find()) {
            count++;
            source.append("void example%d() throws Exception {\n".formatted(count));
            source.append(examples.group(1)).append("}\n");
        }
        assertThat(count).as("examples in %s", page).isPositive();
        var file = Files.writeString(folder.resolve("Examples.java"), source.append("}\n"));

        var said = new ByteArrayOutputStream();
        var sdk =
                Path.of(Mainstay.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        int result =
                ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                said,
                                said,
                                "--release=17",
                                "-proc:none",
                                "-cp",
                                sdk.toString(),
                                "-d",
                                folder.toString(),
                                file.toString());
        assertThat(result).as(said.toString(UTF_8)).isZero();
    }
}
