package dev.mainstay.sql.script;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Replaces the answers in scripts by PostgreSQL's. Run it with `bin/record-answers`.
final class Recorder {

    private Recorder() {}

    /// @param arguments the server's socket, then scripts or folders of scripts
    static void main(String[] arguments) throws IOException {
        var player = Player.recording(() -> ScratchServer.ofPostgres(Path.of(arguments[0])));
        for (var path : List.of(arguments).subList(1, arguments.length)) {
            for (var file : Script.find(Path.of(path))) {
                var script = Script.read(file);
                var recorded = player.play(script);
                boolean isChanged = !recorded.equals(script.lines());
                if (isChanged) {
                    Files.write(file, recorded);
                }
                System.out.println((isChanged ? "CHANGED    " : "unchanged  ") + file);
            }
        }
    }
}
