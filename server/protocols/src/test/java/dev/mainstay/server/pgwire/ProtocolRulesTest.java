package dev.mainstay.server.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Replays what PostgreSQL answered: each line of `rules.txt` is a script for [RawClient], the next
/// one begins with `=` and is the answer. A line that begins with `#` opens another connection.
class ProtocolRulesTest {

    @Test
    void answers_areThoseOfPostgres() throws IOException {
        try (var server = DevServer.open(0)) {
            var wrong = new ArrayList<String>();
            var lines = rules();
            RawClient client = null;
            for (int i = 0; i < lines.size(); i++) {
                var line = lines.get(i);
                if (line.startsWith("#") || client == null) {
                    if (client != null) {
                        client.close();
                    }
                    client = new RawClient(server.port(), "postgres");
                }
                if (line.startsWith("#")) {
                    continue;
                }
                var answer = "= " + client.run(line);
                if (!answer.equals(lines.get(++i))) {
                    wrong.add(line + "\n" + lines.get(i) + "\nbut was\n" + answer);
                }
            }
            assertThat(wrong).isEmpty();
        }
    }

    private static List<String> rules() throws IOException {
        try (var rules = ProtocolRulesTest.class.getResourceAsStream("rules.txt")) {
            return new String(rules.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank())
                    .toList();
        }
    }
}
