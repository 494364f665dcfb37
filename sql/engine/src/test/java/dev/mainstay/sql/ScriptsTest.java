package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.script.Player;
import dev.mainstay.sql.script.Script;
import dev.mainstay.sql.script.Server;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs every file below `scripts/` in one session of an empty database, and compares the answers
/// with those recorded from PostgreSQL 15. The build runs this class a second time with tiny
/// thresholds.
public class ScriptsTest {

    public static final Path RESOURCES = Path.of("src/test/resources/dev/mainstay/sql");

    /// Returns the files below `folder` whose path has a match of the system property `script`.
    static List<Path> selected(String folder) throws IOException {
        var wanted = Pattern.compile(System.getProperty("script", ""));
        return Script.find(RESOURCES.resolve(folder)).stream()
                .filter(file -> wanted.matcher(file.toString()).find())
                .toList();
    }

    /// Plays a file on the leader or, with tiny thresholds, through a follower.
    static void assertPlaysAsRecorded(Path file) throws IOException {
        assertPlaysAsRecorded(file, Thresholds.areTiny());
    }

    /// Plays a file on the node that [#assertPlaysAsRecorded(Path)] leaves out.
    static void assertPlaysAsRecordedOnOtherNode(Path file) throws IOException {
        assertPlaysAsRecorded(file, !Thresholds.areTiny());
    }

    private static void assertPlaysAsRecorded(Path file, boolean isRouted) throws IOException {
        assertPlaysAsRecorded(file, isRouted ? MemoryServer::routed : MemoryServer::new);
    }

    private static void assertPlaysAsRecorded(Path file, Supplier<Server> servers)
            throws IOException {
        var script = Script.read(file);
        var difference = script.firstDifference(Player.testing(servers).play(script));
        if (difference.isPresent()) {
            throw new AssertionError(difference.get());
        }
    }

    static List<Path> scripts() throws IOException {
        return selected("scripts");
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void answers_areThoseOfPostgres(Path file) throws IOException {
        assertPlaysAsRecorded(file);
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("long")
    void answers_areTheSame_onLeaderAndFollower(Path file) throws IOException {
        assertPlaysAsRecordedOnOtherNode(file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dml/cached-plans", "dml/shared-plans", "routine/shared-plans"})
    void statements_meetThePlansOfAnotherSession(String name) throws IOException {
        var earlier = new EarlierSession();
        assertPlaysAsRecorded(RESOURCES.resolve("scripts/" + name + ".txt"), () -> earlier.server);
        assertThat(earlier.sharedPlans).isPositive();
    }

    @ParameterizedTest
    @MethodSource("scripts")
    @Tag("long")
    @Tag("release")
    void answers_areTheSame_afterAnotherSessionHasPlanned(Path file) throws IOException {
        assertPlaysAsRecorded(file, () -> new EarlierSession().server);
    }

    @Test
    void plans_areShared_ifOnlyTheirRunsOrEstimatesReadTheClock() {
        var earlier = new EarlierSession();
        try (var server = earlier.server;
                var session = server.connect()) {
            session.ask(
                    "create table t (id int primary key, at timestamptz, known text); insert into t"
                            + " select i, now() from generate_series(1, 9) i; analyze t");
            for (var sql :
                    List.of(
                            "select known, 'now', time '12:00', date 'infinity' from t",
                            "select count(*) from t a join t b using (id) where a.at > now() -"
                                    + " interval '1 day' group by b.known order by 1",
                            "update t set at = now() where id = 1")) {
                earlier.sharedPlans = 0;
                assertThat(session.ask(sql)).doesNotContain("!");
                assertThat(earlier.sharedPlans).as(sql).isPositive();
            }
        }
    }

    @Test
    void aWrongAnswer_isReportedWithItsLineAndStatement_evenIfMarkedAsADifference() {
        var lines = List.of("# Sums.", "", "# differs: no", "select 1 + 1", "  3", "  SELECT 1");
        var script = new Script(Path.of("sums.txt"), lines);

        var found = Player.testing(MemoryServer::new).play(script);

        assertThat(script.firstDifference(found))
                .contains(
                        """
                        sums.txt:5
                        statement: select 1 + 1
                        expected:  "  3"
                        found:     "  2"\
                        """);
    }
}
