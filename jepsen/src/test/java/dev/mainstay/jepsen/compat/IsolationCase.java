package dev.mainstay.jepsen.compat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// One scenario of the file with which `sql` tests its isolation, played over pgjdbc.
///
/// `A update …` is a statement of session A; `waits` stands where its answer would, and `A goes on`
/// before that answer. A line that begins with `#` is a comment.
record IsolationCase(String title, List<String> lines) {

    private static final Path FILE =
            Path.of("../sql/engine/src/test/resources/dev/mainstay/sql/isolation/levels.txt");

    private static final String SETUP =
            """
            drop schema if exists isolation cascade;
            create schema isolation;
            create table account (id int primary key, balance int not null);
            insert into account values (1, 10), (2, 20);
            create table badge (id int primary key, code int unique);
            insert into badge values (1, 5);
            create table entry (id int primary key, account int references account)
            """;

    private static final String WAITS = "  waits";
    private static final String GOES_ON = " goes on";
    private static final Pattern TAG = Pattern.compile("  [A-Z]{2,}[A-Z ]*(0 )?(\\d*)");
    private static final long PATIENCE_SECONDS = 20;

    /// A routed session is also shown to wait while it asks the leader for a lock that is free.
    private static final int LOOKS = 8;

    static List<IsolationCase> all() throws IOException {
        return Stream.of(Files.readString(FILE).split("(?m)^== ", -1))
                .skip(1) // The heading of the file.
                .map(text -> text.lines().filter(line -> !line.isEmpty()).toList())
                .map(lines -> new IsolationCase(lines.getFirst(), lines.subList(1, lines.size())))
                .toList();
    }

    /// What is recorded, as far as a driver shows it: of a command's tag only the number of rows,
    /// and not even that if rows come with it.
    List<String> expected() {
        var shown = new ArrayList<String>();
        var statements = new HashMap<Character, String>();
        var statement = "";
        for (var line : lines) {
            if (line.startsWith("#")) {
                continue;
            }
            var tag = TAG.matcher(line);
            if (!tag.matches()) {
                shown.add(line);
            } else if (!tag.group(2).matches("0?") && !statement.contains(" returning ")) {
                shown.add("  changed " + tag.group(2));
            }
            if (line.endsWith(GOES_ON)) {
                statement = statements.getOrDefault(line.charAt(0), "");
            } else if (!line.startsWith(" ")) {
                statement = line;
                statements.put(line.charAt(0), line);
            }
        }
        return shown;
    }

    /// What a server answers, in the same form.
    ///
    /// @param options of the driver, for every session
    List<String> play(int port, String options) throws SQLException {
        try (var stage = new Stage(port, options + "&currentSchema=isolation")) {
            var _ = Queries.rows(stage.session('*'), SETUP);
            for (int i = 0; i < lines.size(); i++) {
                var line = lines.get(i);
                if (line.endsWith(GOES_ON)) {
                    stage.goOn(line);
                } else if (!line.startsWith(" ") && !line.startsWith("#")) {
                    stage.step(line, i + 1 < lines.size() && lines.get(i + 1).equals(WAITS));
                }
            }
            return stage.found;
        }
    }

    /// The sessions of one scenario, and what they were told.
    private static final class Stage implements AutoCloseable {

        private final int port;
        private final String options;
        private final List<String> found = new ArrayList<>();
        private final Map<Character, Connection> sessions = new HashMap<>();
        private final Map<Character, CompletableFuture<List<String>>> waiting = new HashMap<>();

        Stage(int port, String options) {
            this.port = port;
            this.options = options;
        }

        Connection session(char name) throws SQLException {
            var session = sessions.get(name);
            if (session == null) {
                session = Queries.connect(port, options);
                sessions.put(name, session);
                // As in `bin/record-answers`: the statement that completes a deadlock fails.
                var _ = Queries.rows(session, "set deadlock_timeout = '10ms'");
            }
            return session;
        }

        void step(String line, boolean shallWait) throws SQLException {
            waiting.forEach((name, answer) -> {
                if (answer.isDone()) {
                    found.add(name + " went on too early");
                }
            });
            found.add(line);
            var session = session(line.charAt(0));
            var answer =
                    CompletableFuture.supplyAsync(
                                    () -> ask(session, line.substring(2)),
                                    Thread.ofVirtual()::start)
                            .completeOnTimeout(
                                    List.of("  no answer"), PATIENCE_SECONDS, TimeUnit.SECONDS);
            for (int looks = 0; shallWait && !answer.isDone(); ) {
                looks = waiters() > waiting.size() ? looks + 1 : 0;
                if (looks == LOOKS) {
                    waiting.put(line.charAt(0), answer);
                    found.add(WAITS);
                    return;
                }
            }
            found.addAll(answer.join());
        }

        private int waiters() throws SQLException {
            var select = "select pid from pg_stat_activity where wait_event_type = 'Lock'";
            return Queries.rows(session('*'), select).size();
        }

        void goOn(String line) {
            var answer = waiting.remove(line.charAt(0));
            if (answer != null) {
                found.add(line);
                found.addAll(answer.join());
            }
        }

        private static List<String> ask(Connection session, String text) {
            var answer = new ArrayList<String>();
            try (var statement = session.createStatement()) {
                var hasRows = statement.execute(text);
                while (hasRows || statement.getUpdateCount() >= 0) {
                    if (hasRows) {
                        Queries.rows(statement.getResultSet())
                                .forEach(row -> answer.add("  " + row));
                    } else if (statement.getUpdateCount() > 0) {
                        answer.add("  changed " + statement.getUpdateCount());
                    }
                    hasRows = statement.getMoreResults();
                }
            } catch (SQLException e) {
                var told = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
                answer.add(
                        "  ! %s %s".formatted(e.getSQLState(), told.replaceFirst("^\\S+: ", "")));
            }
            return answer;
        }

        @Override
        public void close() throws SQLException {
            for (var session : sessions.values()) {
                session.close();
            }
        }
    }
}
