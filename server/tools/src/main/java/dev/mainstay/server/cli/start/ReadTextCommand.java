package dev.mainstay.server.cli.start;

import dev.mainstay.server.config.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Prints a file as [TextFile] reads it. The container's entry point reads its secrets in this way.
@Command(name = "read-text", hidden = true, description = "Used by the container image.")
public final class ReadTextCommand implements Callable<Integer> {

    @Parameters private Path file = Path.of("");

    @Override
    @SuppressWarnings("SystemOut")
    public Integer call() throws IOException {
        System.out.writeBytes(TextFile.read(file).getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        return 0;
    }
}
