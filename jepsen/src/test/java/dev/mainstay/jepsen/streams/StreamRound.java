package dev.mainstay.jepsen.streams;

import dev.mainstay.jepsen.compat.SqlClient;
import dev.mainstay.jepsen.compat.SqlClient.Answer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Runs the transactions of one seed in a new database on both servers, and compares what their
/// slots give after each transaction.
///
/// A message follows each statement, so the lines between two such messages are one statement's.
/// Only those may come in another order.
final class StreamRound {
    private static final String DATABASE = "streams";
    private static final String END = "prefix: end,";
    private static final String ORDERED = "content:ordered";
    private static final String EMIT = "select from pg_logical_emit_message(true, '%s', '%s')";

    /// PostgreSQL may swap a message with the next change of another subtransaction. These messages
    /// take that place, and are not compared.
    private static final String PADDING = EMIT.formatted("padding", "");

    /// The SQLSTATEs that blame a statement, and not the server.
    private static final String MISTAKE = "(0A|22|23|2B|42)...|55000|55006|55P04";

    private static final int TRANSACTIONS = 25;

    private final long seed;
    private final Random random;
    private final StatementGenerator statements;
    private final List<SqlClient> servers = new ArrayList<>();
    private final List<String> script = new ArrayList<>();
    private long changes;

    StreamRound(long seed) {
        this.seed = seed;
        random = new Random(seed);
        // Neighbouring seeds begin with similar numbers.
        random.setSeed(random.nextLong());
        statements = new StatementGenerator(random);
    }

    /// Returns how many changes and messages were compared. Throws `AssertionError` with the script
    /// if the servers differ.
    long run(int postgresPort, int mainstayPort) throws IOException {
        var routed = Map.of("ha.route", "leader");
        try (var postgres = new SqlClient(postgresPort, "postgres", Map.of());
                var mainstay = new SqlClient(mainstayPort, "postgres", routed)) {
            for (var server : List.of(postgres, mainstay)) {
                server.run("drop database if exists " + DATABASE + " (force)");
                server.run("create database " + DATABASE);
            }
        }
        try (var postgres = new SqlClient(postgresPort, DATABASE, Map.of());
                var mainstay = new SqlClient(mainstayPort, DATABASE, routed)) {
            servers.addAll(List.of(postgres, mainstay));
            for (var statement : statements.setup()) {
                both(statement);
            }
            both("select from pg_create_logical_replication_slot('text', 'test_decoding')");
            both("select from pg_create_logical_replication_slot('binary', 'pgoutput')");
            for (int i = 0; i < TRANSACTIONS; i++) {
                transaction();
                if (random.nextBoolean() || i == TRANSACTIONS - 1) {
                    compareSlots();
                }
            }
            // PostgreSQL does not drop a database whose slot has just been active.
            both("select pg_drop_replication_slot('text'), pg_drop_replication_slot('binary')");
        }
        return changes;
    }

    private void transaction() throws IOException {
        // PostgreSQL does not undo a SET CONSTRAINTS whose own savepoint was released.
        var mode = random.nextBoolean() ? "deferred" : "immediate";
        both("begin; set constraints all %s; savepoint outer_one".formatted(mode));
        for (int left = 1 + random.nextInt(14); left > 0; left--) {
            var statement = statements.next();
            both("savepoint step");
            if (!both(statement.text())) {
                both("rollback to step");
            }
            var end = EMIT.formatted("end", statement.isOrdered() ? "ordered" : "any");
            both(String.join("; ", "release step", PADDING, end, PADDING));
            switch (random.nextInt(20)) {
                case 0 -> both("rollback to outer_one");
                case 1, 2 -> both("savepoint outer_one");
                default -> {}
            }
        }
        both(random.nextInt(12) == 0 ? "rollback" : "commit");
    }

    /// Returns whether the statement succeeded. It must do so on both servers, or on neither.
    private boolean both(String statement) throws IOException {
        script.add(shortened(statement) + ";");
        var expected = servers.getFirst().run(statement);
        var actual = servers.getLast().run(statement);
        if (!agree(expected, actual)) {
            throw difference("the last statement", expected.toString(), actual.toString());
        }
        return expected.error().isEmpty();
    }

    /// Returns whether both servers have changed as many rows, or have refused the statement.
    static boolean agree(Answer expected, Answer actual) {
        var theirs = expected.error().getOrDefault('C', expected.tag());
        var ours = actual.error().getOrDefault('C', actual.tag());
        // PostgreSQL also defers the check of a foreign key that is NULL, and so refuses DDL that
        // we run. The caller then rolls the statement back on both servers.
        if (expected.error().toString().contains("has pending trigger events")) {
            return actual.error().isEmpty() || ours.matches(MISTAKE);
        }
        // A statement with two mistakes may report either.
        return theirs.equals(ours) || (theirs.matches(MISTAKE) && ours.matches(MISTAKE));
    }

    private void compareSlots() throws IOException {
        // PostgreSQL decodes only what is on disk, and a rolled back transaction flushes nothing.
        both("insert into audit values (-1)");
        compare("get_changes('text', null, null, 'include-xids', '0')");
        var lists = new ArrayList<>(List.of("everything", "chosen", "further"));
        if (!statements.hasFilters()) {
            lists.add("chosen,further");
        }
        for (var publications : lists) {
            compare(
                    "%s_binary_changes('binary', null, null, 'proto_version', '1', 'messages', 'on', 'publication_names', '%s')"
                            .formatted(
                                    publications.equals(lists.getLast()) ? "get" : "peek",
                                    publications));
        }
    }

    private void compare(String call) throws IOException {
        var expected = stream(servers.getFirst(), call);
        var actual = stream(servers.getLast(), call);
        changes += expected.size();
        int same = 0;
        while (same < Math.min(expected.size(), actual.size())
                && expected.get(same).equals(actual.get(same))) {
            same++;
        }
        if (same < Math.max(expected.size(), actual.size())) {
            throw difference(call, around(expected, same), around(actual, same));
        }
    }

    private static List<String> stream(SqlClient server, String call) throws IOException {
        var answer = server.run("select data from pg_logical_slot_" + call);
        if (!answer.error().isEmpty()) {
            throw new AssertionError(call + ": " + answer.error());
        }
        var lines =
                call.contains("binary")
                        ? PgOutputText.of(
                                answer.rows().stream()
                                        .map(row -> HexFormat.of().parseHex(row.substring(2)))
                                        .toList())
                        : answer.rows();
        return comparable(lines);
    }

    /// Returns the lines of a stream without what may differ between the servers.
    static List<String> comparable(List<String> lines) {
        var stream = new ArrayList<String>();
        var rows = new ArrayList<String>();
        for (var line : lines) {
            if (isMessage(line) && line.contains("prefix: padding,")) {
                continue;
            }
            if (!line.startsWith("BEGIN") && !line.startsWith("COMMIT") && !isMessage(line)) {
                rows.add(line);
                continue;
            }
            if (line.equals("COMMIT") && rows.isEmpty() && stream.getLast().equals("BEGIN")) {
                // PostgreSQL also has an empty transaction for each run of autovacuum.
                stream.removeLast();
                continue;
            }
            if (line.contains(END) && line.endsWith(ORDERED)) {
                stream.add("order: " + rows.stream().map(StreamRound::tableAndKind).toList());
            }
            Collections.sort(rows);
            stream.addAll(rows);
            stream.add(line);
            rows.clear();
        }
        stream.addAll(rows);
        return stream;
    }

    private static boolean isMessage(String line) {
        return line.startsWith("message: ");
    }

    /// The children of one parent may come in any order.
    private static String tableAndKind(String line) {
        var parts = line.split(": ", 3);
        return parts[0].replaceFirst(" identity .*", "") + " " + parts[1];
    }

    private static String around(List<String> lines, int at) {
        return String.join(
                "\n    ", lines.subList(Math.max(0, at - 2), Math.min(lines.size(), at + 4)));
    }

    private static String shortened(String text) {
        return text.replaceAll("([A-Za-z0-9+/]{8})[A-Za-z0-9+/]{1000,}", "$1…");
    }

    private AssertionError difference(String where, String expected, String actual) {
        return new AssertionError(
                shortened(
                        "%s%nseed %d differs in %s%n  PostgreSQL:%n    %s%n  Mainstay:%n    %s"
                                .formatted(
                                        String.join("\n", script), seed, where, expected, actual)));
    }
}
