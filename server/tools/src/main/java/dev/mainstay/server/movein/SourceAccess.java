package dev.mainstay.server.movein;

import static dev.mainstay.server.movein.SqlConnection.identifier;
import static dev.mainstay.server.movein.SqlConnection.literal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Closes the source database to all connections, and opens it again. PostgreSQL lets no session
/// close its own database, so an instance has a session in another database of the source's server.
///
/// `ALLOW_CONNECTIONS false` is the only setting that binds every role, and every kind of write. A
/// client can override a read-only default, and a superuser passes limits and privileges. A closed
/// source is read-only by default too, so that an operator can open it just to read.
final class SourceAccess implements AutoCloseable {
    static final String READ_ONLY = "default_transaction_read_only";

    private static final List<String> OTHER_DATABASES = List.of("postgres", "template1");
    private static final Duration ANSWER_MAX = Duration.ofSeconds(30);

    private final String database;
    private final SqlConnection session;

    private SourceAccess(String database, SqlConnection session) {
        this.database = database;
        this.session = session;
    }

    /// Connects. Close the result soon: a session in `template1` blocks CREATE DATABASE.
    static SourceAccess connect(ServerAddress source) {
        var reasons = new ArrayList<String>();
        for (var name : OTHER_DATABASES) {
            if (!name.equals(source.database())) {
                var session = new SqlConnection(source.inDatabase(name));
                try {
                    session.limitWaits(ANSWER_MAX);
                    // A change that waits for a lock or a standby could take effect after the
                    // command has given it up.
                    session.execute("SET lock_timeout = '2s'; SET synchronous_commit = local");
                    return new SourceAccess(source.database(), session);
                } catch (MoveInFailure e) {
                    session.close();
                    reasons.add(e.reason());
                }
            }
        }
        throw new MoveInFailure(source.side(), "08006", String.join("; ", reasons));
    }

    /// Returns whether the source is closed, and fails if it is unreachable for another reason.
    static boolean isClosed(SqlConnection source) {
        try {
            source.execute("SELECT 1");
            return false;
        } catch (MoveInFailure refusal) {
            try (var access = connect(source.address())) {
                if (access.isClosed()) {
                    return true;
                }
            } catch (MoveInFailure _) {
                // The first refusal is the one about the database that the operator has named.
            }
            throw refusal;
        }
    }

    static boolean isReadOnly(SqlConnection source) {
        return !source.databaseSetting(READ_ONLY).isEmpty();
    }

    /// Returns the instruction for the operator, whose second line is the SQL.
    static String howToOpen(ServerAddress source) {
        return "To open it again, run this in another database of its server:\n  "
                + opening(source.database());
    }

    private static String opening(String database) {
        return "ALTER DATABASE %1$s ALLOW_CONNECTIONS true; ALTER DATABASE %1$s RESET %2$s;"
                .formatted(identifier(database), READ_ONLY);
    }

    /// Returns the session in the other database.
    SqlConnection session() {
        return session;
    }

    private boolean isClosed() {
        return session.isTrue(
                "SELECT NOT datallowconn FROM pg_database WHERE datname = " + literal(database));
    }

    /// Refuses new sessions. Those that are connected go on.
    void closeDatabase() {
        session.execute(
                "ALTER DATABASE %1$s ALLOW_CONNECTIONS false; ALTER DATABASE %1$s SET %2$s TO on"
                        .formatted(identifier(database), READ_ONLY));
    }

    void openDatabase() {
        if (isClosed()) {
            session.execute(opening(database));
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
