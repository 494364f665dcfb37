package dev.mainstay.sql.session.startup;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.ConnectionSlots;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.Login;
import dev.mainstay.sql.session.client.SessionClient;
import dev.mainstay.sql.session.statement.BoundArguments;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.PgType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A session in which the node itself runs statements. It takes none of `max_connections`, and
/// belongs to one thread.
public final class InternalSession implements AutoCloseable {

    private final Sessions node;
    private final Session session;

    private record TextArguments(List<String> values) implements BoundArguments {
        @Override
        public int count() {
            return values.size();
        }

        @Override
        public @Nullable Object read(int index, PgType type, Formats formats) {
            return type.codec().parse(values.get(index), -1, formats);
        }
    }

    /// Opens a session of the superuser in the first database that exists.
    public InternalSession(Sessions node, SessionClient client, Map<String, String> settings) {
        this(node, node.currentCatalog().databases().getFirst().name(), client, settings);
    }

    /// Opens a session of the superuser. No settings of databases and roles apply: a database's
    /// owner could otherwise choose the `search_path`, and so have the superuser run the owner's
    /// code.
    public InternalSession(
            Sessions node, String database, SessionClient client, Map<String, String> settings) {
        this.node = node;
        var superuser =
                Objects.requireNonNull(node.currentCatalog().role(BuiltInObjects.SUPERUSER));
        session =
                node.open(
                        new Login(superuser.name(), true, database),
                        client,
                        ConnectionSlots.Kind.INTERNAL);
        settings.forEach(session.settings()::setDefault);
    }

    /// Opens a session on behalf of a user. Call [#begin] next.
    public InternalSession(Sessions node, Login login, SessionClient client) {
        this.node = node;
        session = node.open(login, client, ConnectionSlots.Kind.INTERNAL);
    }

    /// See [SessionStartup#begin].
    public void begin(Role role, Map<String, String> settings) {
        new SessionStartup(session).begin(role, settings);
    }

    /// Runs a statement, and sends its rows to the client. Close the session after an error.
    ///
    /// @param arguments the texts of `$1`, `$2` and so on
    public void query(String statement, String... arguments) {
        node.requireRunning();
        try {
            if (arguments.length == 0) {
                session.query(statement);
            } else {
                session.parse("", statement, List.of());
                session.bind("", "", new TextArguments(List.of(arguments)), new short[0]);
                session.execute("", 0);
            }
            session.sync();
        } catch (SqlException e) {
            throw session.fail(e);
        } finally {
            session.idle();
        }
    }

    @Override
    public void close() {
        session.close();
    }
}
