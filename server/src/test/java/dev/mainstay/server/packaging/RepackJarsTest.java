package dev.mainstay.server.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepackJarsTest {

    @Test
    void aJar_losesTheLibrariesOfOtherSystems_andStoresTheRestUncompressed(@TempDir Path folder)
            throws IOException {
        var jar = folder.resolve("some.jar");
        try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
            for (var name : List.of("a/Some.class", "arm.so", "x64.so", "x64.dll", "so.txt")) {
                out.putNextEntry(new ZipEntry(name));
                out.write(name.getBytes(UTF_8));
            }
        }

        RepackJars.main(new String[] {"x64\\.so", jar.toString()});

        try (var copy = new ZipFile(jar.toFile())) {
            assertThat(copy.stream().map(ZipEntry::getName))
                    .containsExactly("a/Some.class", "x64.so", "so.txt");
            for (var entry : Collections.list(copy.entries())) {
                assertThat(entry.getMethod()).isEqualTo(ZipEntry.STORED);
                assertThat(copy.getInputStream(entry)).hasContent(entry.getName());
            }
        }
    }
}
