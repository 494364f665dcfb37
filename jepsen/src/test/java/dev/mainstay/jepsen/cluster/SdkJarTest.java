package dev.mainstay.jepsen.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the SDK's shaded jar shares nothing with an application's libraries.
@Tag("blackbox")
class SdkJarTest {

    static final String MODULE = "dev.mainstay.client";

    /// Returns a jar that `bin/mainstay` has built or fetched.
    static Path jar(String artifact) throws IOException {
        var folder = Path.of(System.getProperty("mainstay.home"), "server/target/lib");
        try (var jars = Files.newDirectoryStream(folder, artifact + "-[0-9]*.jar")) {
            return jars.iterator().next();
        }
    }

    @Test
    void theJar_neitherHasNorUsesALibrarysOwnNames() throws IOException {
        try (var jar = new ZipFile(jar("client").toFile())) {
            for (var name : files(jar)) {
                if (name.startsWith("dev/mainstay/client/")) {
                    var bytes = jar.getInputStream(jar.getEntry(name)).readAllBytes();
                    assertThat(new String(bytes, ISO_8859_1))
                            .withFailMessage("%s uses a library that is not relocated", name)
                            .doesNotContainPattern(
                                    "(?<!shaded/)(io/grpc|io/netty|com/google|com/ongres)/");
                } else if (!name.contains("shaded")) {
                    assertThat(name).startsWith("META-INF/").doesNotContain("grpc", "netty");
                }
            }
        }
    }

    @Test
    void theModule_resolves_andExportsNoBundledType() throws Exception {
        var finder = ModuleFinder.of(jar("client"), jar("postgresql"));
        var boot = ModuleLayer.boot();
        var modules = boot.configuration().resolve(finder, ModuleFinder.of(), Set.of(MODULE));
        var sdk =
                boot.defineModulesWithOneLoader(modules, ClassLoader.getPlatformClassLoader())
                        .findModule(MODULE)
                        .orElseThrow();
        var signatures = new ArrayList<String>();
        try (var jar = new ZipFile(jar("client").toFile())) {
            for (var export : sdk.getDescriptor().exports()) {
                files(jar).stream()
                        .map(file -> file.replace(".class", "").replace('/', '.'))
                        .filter(name ->
                                name.startsWith(export.source())
                                        && name.lastIndexOf('.') == export.source().length())
                        .map(name -> Class.forName(sdk, name))
                        .filter(type -> Modifier.isPublic(type.getModifiers()))
                        .flatMap(type ->
                                Stream.concat(
                                        Stream.of(type.getMethods()),
                                        Stream.of(type.getConstructors())))
                        .forEach(method -> signatures.add(method.toGenericString()));
            }
        }
        assertThat(signatures).isNotEmpty();
        assertThat(signatures).filteredOn(signature -> signature.contains(".shaded.")).isEmpty();
    }

    private static List<String> files(ZipFile jar) {
        return jar.stream().filter(entry -> !entry.isDirectory()).map(ZipEntry::getName).toList();
    }
}
