package dev.mainstay.jepsen.compat;

import static dev.mainstay.jepsen.compat.Queries.eventually;
import static dev.mainstay.jepsen.compat.Queries.rows;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.jepsen.cluster.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.postgresql.PGConnection;

/// Sessions of one node that never connect again: idle ones, and active ones on threads of their
/// own. One test thread.
final class Crowd implements AutoCloseable {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String INSERT = "insert into crowd values (1)";

    /// For sessions that become a standby's when their node does.
    private static final String KEPT = "&options=-c%20ha.on_demote=keep";

    /// What active sessions do, in turn, and the only errors that they may get.
    private enum Work {
        READS("", "select count(*) from crowd", Set.of()),
        WRITES("", INSERT, Set.of()),
        WRITES_UNTIL_DEMOTED(KEPT, INSERT, Set.of("25006", "40001")),
        WRITES_ROUTED(Queries.ROUTED, INSERT, Set.of());

        private final String options;
        private final String text;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Set<String> errors;

        Work(String options, String text, Set<String> errors) {
            this.options = options;
            this.text = text;
            this.errors = errors;
        }
    }

    /// @param end has the number of rows that were acknowledged to it
    private record Active(AtomicInteger answers, CompletableFuture<Integer> end) {}

    private final int port;
    private final List<Connection> all = new ArrayList<>();
    private final List<Connection> idle = new ArrayList<>();
    private final List<Active> active = new ArrayList<>();

    /// Written by the test's thread.
    private volatile boolean isOver;

    Crowd(int port) {
        this.port = port;
    }

    void gather(int idleCount, int activeCount) throws SQLException {
        var first = connect(Queries.ROUTED);
        eventually(() -> rows(first, "drop table if exists crowd; create table crowd (n int)"));
        for (int i = 0; i < idleCount; i++) {
            idle.add(connect(KEPT));
        }
        for (int i = 0; i < activeCount; i++) {
            var work = Work.values()[i % Work.values().length];
            var session = connect(work.options);
            var answers = new AtomicInteger();
            active.add(new Active(answers, Queries.begin(() -> repeat(work, session, answers))));
        }
    }

    private Connection connect(String options) throws SQLException {
        all.add(Queries.connect(port, options));
        return all.getLast();
    }

    private int repeat(Work work, Connection session, AtomicInteger answers) throws SQLException {
        int written = 0;
        while (!isOver) {
            try {
                rows(session, work.text);
                written += work == Work.READS ? 0 : 1;
            } catch (SQLException e) {
                if (!work.errors.contains(String.valueOf(e.getSQLState()))) {
                    throw e;
                }
            }
            answers.incrementAndGet();
        }
        return written;
    }

    /// Waits until each active session has got some more answers, or has failed.
    void awaitProgress() {
        var enough = active.stream().map(one -> one.answers.get() + 3).toList();
        for (int i = 0; i < active.size(); i++) {
            var one = active.get(i);
            int wanted = enough.get(i);
            Await.until(
                    "a session goes on",
                    PATIENCE,
                    () -> one.end.isDone() || one.answers.get() >= wanted);
        }
    }

    /// The values that the server has reported to the idle ones, up to the answer to an empty
    /// query.
    Set<String> heardByTheIdle(String parameter) throws SQLException {
        var values = new HashSet<String>();
        for (var session : idle) {
            rows(session, "");
            var driver = session.unwrap(PGConnection.class);
            values.add(String.valueOf(driver.getParameterStatus(parameter)));
        }
        return values;
    }

    /// Ends the work. Every session still answers, and the rows are those that were acknowledged.
    void assertNobodyAndNothingIsLost() throws SQLException {
        isOver = true;
        int written = active.stream().mapToInt(one -> one.end.join()).sum();
        for (var session : all) {
            rows(session, "set ha.read_mode = strict");
            assertThat(rows(session, Work.READS.text)).containsExactly(Integer.toString(written));
        }
    }

    @Override
    public void close() throws SQLException {
        isOver = true;
        for (var session : all) {
            session.close();
        }
    }
}
