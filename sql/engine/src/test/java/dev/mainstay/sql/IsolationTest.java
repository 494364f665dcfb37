package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.script.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays each [Scenario] of concurrent sessions in the files below `isolation/`, and compares the
/// answers and waits with those recorded from PostgreSQL 15. The build runs this class a second
/// time with tiny thresholds.
class IsolationTest {

    static List<Path> files() throws IOException {
        return ScriptsTest.selected("isolation");
    }

    @ParameterizedTest
    @MethodSource("files")
    void answers_areThoseOfPostgres(Path file) throws IOException {
        ScriptsTest.assertPlaysAsRecorded(file);
    }

    @ParameterizedTest
    @MethodSource("files")
    @Tag("long")
    void answers_areTheSame_onLeaderAndFollower(Path file) throws IOException {
        ScriptsTest.assertPlaysAsRecordedOnOtherNode(file);
    }

    @Test
    void aSession_hasNoPrivileges_onceItsRoleIsGone() {
        var steps =
                List.of(
                        "B create role guest",
                        "A set role guest",
                        "B drop role guest",
                        "A select id from account");
        try (var server = new MemoryServer()) {
            assertThat(Scenario.play(server, steps).getLast()).contains("invalid role OID");
        }
    }
}
