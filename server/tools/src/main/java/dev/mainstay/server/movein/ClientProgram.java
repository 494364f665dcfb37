package dev.mainstay.server.movein;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/// Runs PostgreSQL's installed client programs against the source or the target.
final class ClientProgram {
    private static final Pattern VERSION = Pattern.compile("\\(PostgreSQL\\) (\\d+)");

    private ClientProgram() {}

    /// Returns a command on which no `PG…` variable of ours has an effect.
    ///
    /// @param major the source's version
    static ProcessBuilder command(
            String name, int major, ServerAddress server, List<String> options) {
        var line = new ArrayList<>(List.of(find(name, major)));
        line.addAll(options);
        line.addAll(List.of("--no-password", "--dbname=" + server.withoutPassword()));
        var command = new ProcessBuilder(line);
        var environment = command.environment();
        environment.keySet().removeIf(variable -> variable.startsWith("PG"));
        server.password().ifPresent(password -> environment.put("PGPASSWORD", password));
        return command;
    }

    /// Finds a program of the source's version or newer. Debian and Red Hat keep one for each.
    private static String find(String name, int major) {
        for (var folder : List.of("/usr/lib/postgresql/%d/bin", "/usr/pgsql-%d/bin")) {
            var file = Path.of(folder.formatted(major), name);
            if (Files.isExecutable(file)) {
                return file.toString();
            }
        }
        var found = "there is none on the PATH";
        try {
            var version = VERSION.matcher(run(new ProcessBuilder(name, "--version")));
            if (version.find()) {
                if (Integer.parseInt(version.group(1)) >= major) {
                    return name;
                }
                found = "the one on the PATH has version " + version.group(1);
            }
        } catch (IOException _) {
            // The message below says what to install.
        }
        throw new MoveInFailure(
                "%s %d or newer is needed, and %s (Debian: postgresql-client-%d)"
                        .formatted(name, major, found, major));
    }

    /// Returns the output of a command, or throws its errors.
    static String run(ProcessBuilder command) throws IOException {
        var process = command.start();
        process.getOutputStream().close();
        var errors = CompletableFuture.supplyAsync(() -> text(process.getErrorStream()));
        var output = text(process.getInputStream());
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(errors.join().strip());
        }
        return output;
    }

    private static String text(InputStream stream) {
        try (stream) {
            return new String(stream.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
