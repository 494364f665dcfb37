package dev.mainstay.server.sql;

import dev.mainstay.server.kv.SqlUsers;
import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.StoredRoles;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Presents SQL's roles to the etcd API as users: reads them from the store, and changes them by
/// running SQL statements.
public final class SqlAccounts implements SqlUsers {

    private static final Logger LOG = LoggerFactory.getLogger(SqlAccounts.class);

    /// PostgreSQL's epoch, 2000-01-01, in Unix milliseconds.
    private static final long MILLIS_BEFORE_2000 = 946_684_800_000L;

    /// Null until SQL has started. Volatile: written once, by the thread that starts the node.
    private volatile @Nullable Sessions sessions;

    void open(Sessions sessions) {
        this.sessions = sessions;
    }

    @Override
    public long epoch(ReadView view) {
        return StoredRoles.epoch(view);
    }

    @Override
    public Map<String, SqlUser> in(ReadView view) {
        var users = new HashMap<String, SqlUser>();
        StoredRoles.in(view).forEach((name, role) -> users.put(name, user(role)));
        return users;
    }

    @Override
    public boolean isMember(ReadView view, String name, String group) {
        return StoredRoles.isMember(view, name, group);
    }

    private static SqlUser user(Role role) {
        var until = role.validUntil();
        var secret = role.password();
        return new SqlUser(
                role.oid(),
                role.isSuperuser(),
                role.canLogin(),
                secret == null ? "" : secret,
                until == null ? Long.MAX_VALUE : until / 1_000 + MILLIS_BEFORE_2000);
    }

    @Override
    public void setPassword(String name, String secret) throws Refused {
        // SQL would take any other text, such as a hash from etcd, for the password itself.
        var password = ScramSecret.parse(secret) == null ? "" : " PASSWORD '" + secret + "'";
        run("ALTER ROLE " + IdentifierQuoting.quoteAlways(name) + password);
    }

    @Override
    public void drop(String name) throws Refused {
        run("DROP ROLE IF EXISTS " + IdentifierQuoting.quoteAlways(name));
    }

    private Sessions running() throws Refused {
        var running = sessions;
        if (running == null) {
            throw new Refused(Reason.NOT_NOW);
        }
        return running;
    }

    /// Runs a statement as the superuser, routed to the leader.
    private void run(String statement) throws Refused {
        var running = running();
        try {
            SqlThreads.run(
                    "sql-accounts",
                    () -> {
                        try (var session =
                                new InternalSession(
                                        running,
                                        new DiscardingClient(),
                                        Map.of("ha.route", "leader"))) {
                            session.query(statement);
                        }
                    });
        } catch (SqlException e) {
            throw refused(e);
        }
    }

    private static Refused refused(SqlException e) {
        if (e.state() == SqlState.DEPENDENT_OBJECTS_STILL_EXIST) {
            return new Refused(Reason.OWNS_OBJECTS);
        }
        LOG.warn("SQL's roles could not be changed: {}", e.getMessage());
        return new Refused(Reason.NOT_NOW);
    }
}
