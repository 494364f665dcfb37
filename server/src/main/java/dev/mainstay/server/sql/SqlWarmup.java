package dev.mainstay.server.sql;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Login;
import dev.mainstay.sql.session.Sessions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A short session of the node's own after each start. By it the node gets its proof that it has
/// what the others have, reads the catalog, and loads the code of a statement. Otherwise the first
/// clients would wait for that, and those are often whoever has just lost another node.
final class SqlWarmup {

    private static final Logger LOG = LoggerFactory.getLogger(SqlWarmup.class);

    private static final List<String> STATEMENTS =
            List.of(
                    "SHOW transaction_read_only",
                    "SELECT count(*) FROM pg_class WHERE oid = 1",
                    "EXPLAIN INSERT INTO ha.kv (key, value) VALUES ('', '')");

    private static final long PAUSE_NANOS = 100_000_000;

    private SqlWarmup() {}

    /// Blocks until it went well: without a leader that may take some seconds.
    static void run(Sessions sessions, BooleanSupplier isEnding) {
        boolean isDone = false;
        while (!isDone && !isEnding.getAsBoolean()) {
            try {
                isDone = run(sessions);
            } catch (SqlException e) {
                LOG.debug("no statement can be carried out yet", e);
            }
            if (!isDone) {
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static boolean run(Sessions sessions) {
        var catalog = sessions.look();
        var superuser = catalog.role(BuiltInObjects.SUPERUSER);
        if (superuser == null) {
            return false;
        }
        var login = new Login(superuser.name(), true, BuiltInObjects.DATABASE_NAME);
        try (var session = sessions.open(login, new DiscardingClient())) {
            session.begin(catalog, superuser, Map.of("ha.read_mode", "local"));
            for (var text : STATEMENTS) {
                session.query(text);
                session.sync();
            }
        }
        return true;
    }
}
