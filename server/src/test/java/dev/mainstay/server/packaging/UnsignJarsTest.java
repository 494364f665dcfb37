package dev.mainstay.server.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsignJarsTest {

    @Test
    void bouncyCastle_losesItsSigners_andKeepsItsClasses(@TempDir Path folder) throws Exception {
        var type = X509v3CertificateBuilder.class;
        var source = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
        var jar = Files.copy(source, folder.resolve("copy.jar"));

        UnsignJars.main(new String[] {jar.toString()});

        try (var copy = new JarFile(jar.toFile())) {
            var entry = copy.getJarEntry(type.getName().replace('.', '/') + ".class");
            assertThat(copy.getInputStream(entry).readAllBytes()).isNotEmpty();
            assertThat(entry.getCodeSigners()).isNull();
            assertThat(copy.isMultiRelease()).isTrue();
        }
    }
}
