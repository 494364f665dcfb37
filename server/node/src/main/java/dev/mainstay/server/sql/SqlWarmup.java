package dev.mainstay.server.sql;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.support.ThreadOwner;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Runs a short internal session after each start. It proves that the node has caught up, reads the
/// catalog, and loads the classes that statements need. Otherwise the first clients would wait for
/// all that, often just after they have lost another node.
final class SqlWarmup {

    private static final Logger LOG = LoggerFactory.getLogger(SqlWarmup.class);

    private static final List<String> STATEMENTS =
            List.of(
                    "SHOW transaction_read_only",
                    "SELECT count(*) FROM pg_class WHERE oid = 1",
                    "EXPLAIN INSERT INTO ha.kv (key, value) VALUES ('', '')");

    private static final long PAUSE_NANOS = 100_000_000;

    private SqlWarmup() {}

    /// Retries until the statements succeed, which may take seconds while there is no leader.
    static void run(Sessions sessions) {
        var node = ThreadOwner.current();
        boolean isDone = false;
        while (!isDone && !node.isStopping()) {
            try {
                Containment.run(() -> runStatements(sessions));
                isDone = true;
            } catch (SqlException e) {
                // A bug would only repeat itself. Clients' statements may work all the same.
                isDone = e.getCause() != null && !node.isStopping();
                LOG.atLevel(isDone ? Level.ERROR : Level.DEBUG)
                        .setCause(e)
                        .log("the warm-up has failed");
            }
            if (!isDone) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static void runStatements(Sessions sessions) {
        var client =
                new DiscardingClient() {
                    @Override
                    public boolean isCounted() {
                        return false;
                    }

                    @Override
                    public boolean isListed() {
                        return false;
                    }
                };
        try (var session = new InternalSession(sessions, client, Map.of("ha.read_mode", "local"))) {
            STATEMENTS.forEach(session::query);
        }
    }
}
