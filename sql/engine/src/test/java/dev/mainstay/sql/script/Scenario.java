package dev.mainstay.sql.script;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Plays statements of several sessions in a fixed order, like PostgreSQL's `isolationtester`.
///
/// `A update …` is a statement of session A. If it blocks on a lock, `waits` stands in place of its
/// answer, and the answer follows later, below the line `A goes on`.
public final class Scenario implements AutoCloseable {

    /// The tables that every scenario starts with.
    private static final String SETUP =
            """
            create table account (id int primary key, balance int not null);
            insert into account values (1, 10), (2, 20);
            create table badge (id int primary key, code int unique);
            insert into badge values (1, 5);
            create table entry (id int primary key, account int references account);
            """;

    private static final String GOES_ON = " goes on";
    private static final long POLL_NANOS = 200_000;

    private final Server server;
    private final List<String> found = new ArrayList<>();
    private final Map<String, Session> sessions = new HashMap<>();
    private final List<String> waiting = new ArrayList<>();

    private Scenario(Server server) {
        this.server = server;
    }

    /// Returns `lines` with the answers that `server` gave.
    public static List<String> play(Server server, List<String> lines) {
        try (var scenario = new Scenario(server)) {
            var setup = scenario.session("setup");
            setup.send(SETUP);
            if (setup.answer.join().contains("!")) {
                throw new AssertionError(setup.answer.join());
            }
            lines.forEach(scenario::playLine);
            scenario.collectUnblocked();
            return scenario.found;
        }
    }

    private void playLine(String line) {
        if (Script.isRemark(line)) {
            found.add(line);
        } else if (!line.startsWith(Script.INDENT) && !line.endsWith(GOES_ON)) {
            collectUnblocked();
            step(line.substring(0, 1), line.substring(2));
            collectUnblocked();
        }
    }

    private void step(String name, String statement) {
        if (waiting.contains(name)) {
            resume(name);
        }
        found.add(name + " " + statement);
        session(name).send(statement);
        if (session(name).awaitAnswerOrBlock()) {
            addAnswer(name);
        } else {
            waiting.add(name);
            found.add(Script.INDENT + "waits");
        }
    }

    /// Adds the answers of the sessions that no longer wait.
    private void collectUnblocked() {
        for (var name : List.copyOf(waiting)) {
            if (session(name).awaitAnswerOrBlock()) {
                resume(name);
            }
        }
    }

    private void resume(String name) {
        waiting.remove(name);
        found.add(name + GOES_ON);
        addAnswer(name);
    }

    private void addAnswer(String name) {
        // A session that waits unexpectedly would otherwise never answer.
        var answer =
                session(name).answer.completeOnTimeout("still waits", 2, TimeUnit.MINUTES).join();
        answer.lines()
                .filter(line -> !line.startsWith("SELECT "))
                .forEach(line -> found.add(Script.INDENT + line));
    }

    private Session session(String name) {
        return sessions.computeIfAbsent(name, _ -> new Session(server.connect()));
    }

    /// Lets all sessions end before waiting for any, since one may still wait for another's lock.
    @Override
    public void close() {
        sessions.values().forEach(session -> session.thread.execute(session.connection::close));
        sessions.values().forEach(session -> session.thread.close());
    }

    /// A connection with a thread of its own.
    private static final class Session {

        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private final Server.Connection connection;
        private CompletableFuture<String> answer = CompletableFuture.completedFuture("");

        /// Such a session's wait ends by itself, so it would be seen only by chance.
        private boolean hasLockTimeout;

        private Session(Server.Connection connection) {
            this.connection = connection;
            // As in `bin/record-answers`: the statement that completes a deadlock fails.
            var _ = connection.ask("set deadlock_timeout = '10ms'");
        }

        private void send(String statement) {
            if (statement.contains("set lock_timeout")) {
                hasLockTimeout = !statement.contains("reset lock_timeout");
            }
            answer = CompletableFuture.supplyAsync(() -> connection.ask(statement), thread);
        }

        /// Returns true once the answer is there, or false once the session waits for a lock.
        private boolean awaitAnswerOrBlock() {
            while (!answer.isDone()) {
                if (!hasLockTimeout && connection.isBlocked()) {
                    return false;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            return true;
        }
    }
}
