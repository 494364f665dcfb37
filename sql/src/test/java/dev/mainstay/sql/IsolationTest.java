package dev.mainstay.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.service.OneNodeCluster;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.MemoryReplica;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What sessions that work at the same time see of each other, at each isolation level, against
/// what PostgreSQL 15 answers: `A update …` is a statement of session A; `waits` stands where its
/// answer would, and `A goes on` before that answer. A line with `#` says what PostgreSQL does
/// instead.
class IsolationTest {

    private static final String SETUP =
            """
            create table account (id int primary key, balance int not null);
            insert into account values (1, 10), (2, 20);
            create table badge (id int primary key, code int unique);
            insert into badge values (1, 5);
            create table entry (id int primary key, account int references account);
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "isolation",
                "locking-clauses",
                "recheck",
                "locks",
                "concurrent-ddl",
                "newer-catalog"
            })
    void answers_areThoseOfPostgres(String file) throws Exception {
        var expected = read(file);
        var found = new ArrayList<String>();
        for (var scenario : expected.split("(?m)^(?===)", -1)) {
            if (!scenario.isBlank()) {
                try (var running = new Running(found)) {
                    scenario.lines().forEach(running::line);
                    running.settle();
                }
            }
        }

        assertThat(String.join("\n", found) + "\n").isEqualTo(expected);
    }

    @Test
    void aSession_hasNoRights_onceItsRoleIsGone() {
        var found = new ArrayList<String>();
        try (var running = new Running(found)) {
            running.line("B create role guest");
            running.line("A set role guest");
            running.line("B drop role guest");
            running.line("A select id from account");
        }

        assertThat(found.getLast()).contains("invalid role OID");
    }

    private static String read(String name) throws IOException {
        try (var file = IsolationTest.class.getResourceAsStream(name + ".txt")) {
            assertThat(file).isNotNull();
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// One scenario on a database of its own, and what came of it.
    private static final class Running implements AutoCloseable {

        private final List<String> found;
        private final Sessions sessions;
        private final Map<String, Speaker> speakers = new HashMap<>();
        private final List<String> waiting = new ArrayList<>();
        private final Speaker observer;

        private Running(List<String> found) {
            this.found = found;
            var database = MemoryReplica.database();
            sessions =
                    new Sessions(
                            database,
                            new CatalogStore(),
                            new SqlEngine(database, new OneNodeCluster()),
                            0,
                            10);
            observer = new Speaker(sessions);
            assertThat(observer.ask(SETUP)).doesNotContain("!");
        }

        private void line(String line) {
            if (line.startsWith("==") || line.startsWith("#")) {
                found.add(line);
            } else if (!line.startsWith("  ") && !line.endsWith(" goes on")) {
                settle();
                step(line.substring(0, 1), line.substring(2));
                settle();
            }
        }

        private void step(String name, String statement) {
            var speaker = speaker(name);
            if (waiting.remove(name)) {
                goOn(name);
            }
            found.add(name + " " + statement);
            speaker.begin(statement);
            if (isWaiting(speaker)) {
                waiting.add(name);
                found.add("  waits");
            } else {
                answer(speaker);
            }
        }

        /// Until it has answered, or waits for a lock.
        private boolean isWaiting(Speaker speaker) {
            while (!speaker.isDone()) {
                if (!sessions.blockers(speaker.session.processId()).isEmpty()) {
                    return true;
                }
                Thread.onSpinWait();
            }
            return false;
        }

        /// Lets those answer whose wait is over.
        private void settle() {
            for (var name : List.copyOf(waiting)) {
                if (!isWaiting(speaker(name))) {
                    waiting.remove(name);
                    goOn(name);
                }
            }
        }

        private Speaker speaker(String name) {
            return speakers.computeIfAbsent(name, _ -> new Speaker(sessions));
        }

        private void goOn(String name) {
            found.add(name + " goes on");
            answer(speaker(name));
        }

        private void answer(Speaker speaker) {
            speaker.answer()
                    .lines()
                    .filter(line -> !line.startsWith("SELECT "))
                    .forEach(line -> found.add("  " + line));
        }

        @Override
        public void close() {
            speakers.values().forEach(Speaker::close);
            observer.close();
            sessions.close();
        }
    }

    /// A session with a thread of its own.
    private static final class Speaker implements AutoCloseable {

        private final TextClient client = new TextClient();
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final Session session;
        private Future<String> pending;

        private Speaker(Sessions sessions) {
            session = sessions.open(new Login("postgres", true, "postgres"), client);
            pending = thread.submit(() -> "");
        }

        private void begin(String statement) {
            pending = thread.submit(() -> client.ask(session, statement));
        }

        private boolean isDone() {
            return pending.isDone();
        }

        private String answer() {
            try {
                return pending.get();
            } catch (InterruptedException | ExecutionException e) {
                throw new AssertionError(e);
            }
        }

        private String ask(String statement) {
            begin(statement);
            return answer();
        }

        @Override
        public void close() {
            thread.execute(session::close);
            thread.close();
        }
    }
}
