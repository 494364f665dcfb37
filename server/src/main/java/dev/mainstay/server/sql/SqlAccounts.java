package dev.mainstay.server.sql;

import dev.mainstay.server.kv.SqlUsers;
import dev.mainstay.sql.access.ScramSecret;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.StoredRoles;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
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
    public void create(String name, String secret) throws Refused {
        var role = role(name);
        if (role == null) {
            run("CREATE ROLE " + quoted(name) + " LOGIN" + password(secret));
        } else if (role.isSuperuser()) {
            throw new Refused(Reason.IS_SUPERUSER);
        } else if (!role.canLogin() || role.password() != null) {
            throw new Refused(Reason.EXISTS);
        } else if (!secret.isEmpty()) {
            setPassword(name, secret);
        }
    }

    @Override
    public void setPassword(String name, String secret) throws Refused {
        requireOrdinary(name);
        run("ALTER ROLE " + quoted(name) + password(secret));
    }

    @Override
    public void drop(String name) throws Refused {
        requireOrdinary(name);
        run("DROP ROLE IF EXISTS " + quoted(name));
    }

    private void requireOrdinary(String name) throws Refused {
        var role = role(name);
        if (role != null && role.isSuperuser()) {
            throw new Refused(Reason.IS_SUPERUSER);
        }
    }

    private @Nullable Role role(String name) throws Refused {
        try {
            return running().currentCatalog().role(name);
        } catch (SqlException e) {
            throw refused(e);
        }
    }

    private Sessions running() throws Refused {
        var running = sessions;
        if (running == null) {
            throw new Refused(Reason.NOT_NOW);
        }
        return running;
    }

    private static String quoted(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    /// SQL would take any other text, such as a hash from etcd, for the password itself.
    private static String password(String secret) {
        return ScramSecret.parse(secret) == null ? "" : " PASSWORD '" + secret + "'";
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
        var reason =
                switch (e.state()) {
                    case DUPLICATE_OBJECT -> Reason.EXISTS;
                    case DEPENDENT_OBJECTS_STILL_EXIST -> Reason.OWNS_OBJECTS;
                    default -> Reason.NOT_NOW;
                };
        if (reason == Reason.NOT_NOW) {
            LOG.warn("SQL's roles could not be changed: {}", e.getMessage());
        }
        return new Refused(reason);
    }
}
