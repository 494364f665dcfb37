package dev.mainstay.jepsen.disk;

import dev.mainstay.jepsen.cluster.Directories;
import dev.mainstay.jepsen.cluster.ExternalCommand;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Builds the suite's C code: two libraries to preload into nodes, and one small program. They are
/// compiled with the machine's compiler on the caller's thread, and cached.
final class Shim {

    private static final List<String> LIBRARY =
            List.of("shim.h", "control.c", "platter.c", "hooks.c");
    private static final List<String> CUT = List.of("cut.c");
    private static final List<String> COMPILERS = List.of("cc", "gcc", "clang");
    private static final Duration COMPILATION = Duration.ofSeconds(60);

    private Shim() {}

    /// Returns the reason why the library cannot be built on this machine, or empty if it can.
    static Optional<String> obstacle() {
        if (!System.getProperty("os.name").equals("Linux")) {
            return Optional.of("disks and clocks are emulated on Linux only");
        }
        if (compiler().isEmpty()) {
            return Optional.of("no C compiler (gcc) to build the emulation of disks and clocks");
        }
        return Optional.empty();
    }

    static Path library() throws IOException {
        return built("shim", LIBRARY, List.of("-shared", "-fPIC", "-pthread"), List.of("-ldl"));
    }

    /// Returns the library of [DiskLatency].
    static Path latency() throws IOException {
        return built(
                "latency", List.of("shim.h", "latency.c"), List.of("-shared", "-fPIC"), List.of());
    }

    /// Returns the program that shuts a file system down abruptly.
    static Path cut() throws IOException {
        return built("cut", CUT, List.of(), List.of());
    }

    private static Path built(
            String name, List<String> sources, List<String> options, List<String> libraries)
            throws IOException {
        var kept = Directories.ofUser().resolve(name + "-" + version(sources));
        if (Files.exists(kept)) {
            return kept;
        }
        Files.createDirectories(kept.getParent());
        var folder = Files.createTempDirectory(kept.getParent(), "build-");
        try {
            var made = folder.resolve(name);
            var line = new ArrayList<String>();
            line.add(compiler().orElseThrow(() -> new IOException("no C compiler")).toString());
            line.addAll(List.of("-std=gnu17", "-O2", "-Wall", "-Wextra"));
            line.addAll(options);
            line.addAll(List.of("-o", made.toString()));
            for (var source : sources) {
                var file = Files.write(folder.resolve(source), bytes(source));
                if (source.endsWith(".c")) {
                    line.add(file.toString());
                }
            }
            line.addAll(libraries);
            var ran = ExternalCommand.run(line, COMPILATION);
            if (!ran.succeeded()) {
                throw new IOException("%s does not compile: %s".formatted(name, ran.err()));
            }
            // Concurrent builds produce equal files, so the last may win.
            Files.move(
                    made,
                    kept,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING);
            return kept;
        } finally {
            Directories.delete(folder);
        }
    }

    private static Optional<Path> compiler() {
        var path = System.getenv().getOrDefault("PATH", "");
        for (var name : COMPILERS) {
            for (var folder : path.split(File.pathSeparator, -1)) {
                var found = Path.of(folder, name);
                if (!folder.isEmpty() && Files.isExecutable(found)) {
                    return Optional.of(found);
                }
            }
        }
        return Optional.empty();
    }

    private static String version(List<String> sources) {
        try {
            var digest = MessageDigest.getInstance("SHA-256");
            for (var source : sources) {
                digest.update(bytes(source));
            }
            digest.update(System.getProperty("os.arch").getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest.digest(), 0, 8);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every JDK has it", e);
        }
    }

    private static byte[] bytes(String source) {
        try (var in = Shim.class.getResourceAsStream(source)) {
            if (in == null) {
                throw new AssertionError("not in the jar: " + source);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
