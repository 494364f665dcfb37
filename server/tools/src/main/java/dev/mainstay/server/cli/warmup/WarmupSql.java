package dev.mainstay.server.cli.warmup;

import dev.mainstay.server.warmup.client.TypicalTransactions;
import dev.mainstay.server.warmup.client.WireClient;
import java.io.IOException;
import java.net.Socket;
import java.util.List;

/// The SQL load of the training run: a table, rows and queries, by the simple and the extended
/// protocol. Then it switches the leader, so that no node has to load that code while writers wait.
/// Errors are ignored.
final class WarmupSql {

    /// Enough for prepared statements to get their generic plans, and for the training run to
    /// compile their code.
    private static final int ROUNDS = 40;

    private static final List<String> STATEMENTS =
            List.of(
                    "CREATE TABLE warmup (id int PRIMARY KEY, name text NOT NULL, price numeric,"
                            + " made timestamptz DEFAULT now())",
                    "CREATE INDEX ON warmup (name)",
                    "INSERT INTO warmup (id, name, price)"
                            + " SELECT n, 'item ' || n, n / 3.0 FROM generate_series(1, 200) n",
                    "BEGIN",
                    "UPDATE warmup SET price = price + 1 WHERE id = 7 RETURNING *",
                    "DELETE FROM warmup WHERE id > 190",
                    "COMMIT",
                    "SELECT a.name, count(*), sum(b.price) FROM warmup a JOIN warmup b"
                            + " ON a.id = b.id WHERE a.name LIKE 'item 1%' GROUP BY a.name"
                            + " HAVING count(*) > 0 ORDER BY 3 DESC LIMIT 5",
                    "SELECT c.relname, n.nspname FROM pg_catalog.pg_class c"
                            + " LEFT JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"
                            + " WHERE c.relkind IN ('r', 'v') ORDER BY 1, 2",
                    "EXPLAIN SELECT * FROM warmup WHERE id = 1",
                    "SHOW server_version",
                    "DROP TABLE warmup");

    /// Statements that run through a change of leader in one session.
    private static final List<String> SWITCHOVER =
            List.of(
                    "SHOW transaction_read_only",
                    "CREATE TABLE warmup (n int)",
                    "INSERT INTO warmup VALUES (1)",
                    "SELECT ha.switchover()",
                    "INSERT INTO warmup VALUES (2)",
                    "SHOW ha.last_commit_lsn",
                    "SET ha.read_mode = bounded",
                    "SELECT n FROM warmup",
                    "DROP TABLE warmup");

    /// What a follower's sessions and a monitor need at once after a restart or a failover.
    private static final List<String> ROUTED =
            List.of(
                    "SET ha.route = leader",
                    "CREATE TABLE routed (id serial PRIMARY KEY, n int UNIQUE)",
                    "INSERT INTO routed (n) VALUES (1), (2)",
                    "INSERT INTO routed (n) VALUES (1)",
                    "BEGIN ISOLATION LEVEL SERIALIZABLE",
                    "SELECT pg_advisory_xact_lock(1), (SELECT max(n) FROM routed)",
                    "SELECT * FROM routed WHERE id = 1 FOR UPDATE",
                    "UPDATE routed SET n = n + 2 WHERE id = 1",
                    "COMMIT",
                    "SELECT * FROM ha.health",
                    "DROP TABLE routed",
                    "RESET ha.route");

    private WarmupSql() {}

    static void run(String host, int port) throws IOException {
        try (var client = new WireClient(new Socket(host, port));
                var other = new WireClient(new Socket(host, port))) {
            runEach(client, ROUTED);
            runEach(client, STATEMENTS);
            try {
                var transactions = new TypicalTransactions(client, other);
                for (int round = 0; round < ROUNDS; round++) {
                    transactions.runRound();
                }
                transactions.dropObjects();
            } catch (WireClient.StatementFailure _) {
                // The clients may be within transactions now. The cache merely lacks some classes.
                return;
            }
            runEach(client, SWITCHOVER);
        }
    }

    private static void runEach(WireClient client, List<String> statements) throws IOException {
        for (var statement : statements) {
            try {
                client.query(statement);
            } catch (WireClient.StatementFailure _) {
                // The next statement loads its classes all the same.
            }
        }
    }
}
