package dev.mainstay.sql.session.startup;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.access.SuperusersOnly;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.catalog.RoleSettings;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.AclPrivilege;
import dev.mainstay.sql.session.ReplicationCommands;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Admits a client's new session, and gives it its initial settings.
public final class SessionStartup {

    /// What `pg_settings.source` calls the stored settings of each [#weight].
    private static final List<String> SOURCES =
            List.of("global", "database", "user", "database user");

    private final SessionContext context;

    public SessionStartup(Session session) {
        context = session.context();
    }

    /// Checks that the role may connect, and applies the session's initial settings.
    ///
    /// @param startupParameters the parameters of the client's startup message
    public void begin(Role role, Map<String, String> startupParameters) {
        var catalog = context.node.currentCatalog(context.databaseOid);
        checkAdmitted(catalog, role);
        // A client reads the version once, and a session's start and end are logged as a pair. So a
        // later ALTER SYSTEM must not change these settings.
        for (var name : List.of(ServerVersion.SETTING, "log_connections", "log_disconnections")) {
            context.settings.setDefaultUnchecked(name, context.settings.get(name));
        }
        applyStored(catalog, role);
        try {
            context.identity.checkRole(catalog, context.settings.get("role"));
        } catch (SqlException e) {
            context.settings.setDefaultUnchecked("role", "none");
            context.warn(e.state(), String.valueOf(e.getMessage()));
        }
        context.dumps.liftTransactionTimeout(startupParameters);
        startupParameters.forEach(context.settings::setDefault);
        context.identity.checkRole(catalog, context.settings.get("role"));
        if (context.login.serverPort() != 0) {
            context.settings.setDefaultUnchecked(
                    "port", Integer.toString(context.login.serverPort()));
        }
    }

    /// Lets the session take the commands of the replication protocol. Throws 42501 unless the role
    /// may replicate.
    public void beginReplication(Role role) {
        if (!role.isSuperuser() && !role.replicates()) {
            throw SqlErrors.denied("must be superuser or replication role to start walsender");
        }
        context.replication = new ReplicationCommands(context);
    }

    /// The connection limits count only the sessions of this node.
    private void checkAdmitted(CatalogView catalog, Role role) {
        var database = catalog.currentDatabase();
        if (!database.allowsConnections()) {
            throw SqlErrors.wrongState(
                    "database \"" + database.name() + "\" is not currently accepting connections");
        }
        if (role.isSuperuser()) {
            return;
        }
        SuperusersOnly.check(catalog, database, role);
        if (exceeds(role.connectionLimit(), other -> other.context().loginRole == role.oid())) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "too many connections for role \"" + role.name() + "\"");
        }
        if (!new RolePrivileges(catalog, role)
                .has(RolePrivileges.database(database), AclPrivilege.CONNECT, false)) {
            throw SqlErrors.denied(
                            "permission denied for database \"" + context.login.database() + "\"")
                    .withDetail("User does not have CONNECT privilege.");
        }
        if (exceeds(database.connectionLimit(), other -> other.databaseOid() == database.oid())) {
            throw new SqlException(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "too many connections for database \"" + database.name() + "\"");
        }
    }

    private boolean exceeds(int limit, Predicate<Session> counts) {
        return limit == 0
                || (limit > 0
                        && !context.client.isConsole()
                        && context.node.countClients(counts) > limit);
    }

    /// Applies the stored settings of the database, of the role, and of the role in the database.
    /// Later ones override earlier ones, and the client's startup parameters override them all.
    private void applyStored(CatalogView catalog, Role role) {
        catalog.objects(CatalogPrefix.ROLE_SETTINGS).stream()
                .filter(RoleSettings.class::isInstance)
                .map(RoleSettings.class::cast)
                .filter(found -> found.role() == 0 || found.role() == role.oid())
                .filter(found -> found.database() == 0 || found.database() == catalog.databaseOid())
                .sorted(Comparator.comparingInt(SessionStartup::weight))
                .forEach(found -> apply(found.values(), SOURCES.get(weight(found))));
    }

    private static int weight(RoleSettings found) {
        return (found.role() == 0 ? 0 : 2) + (found.database() == 0 ? 0 : 1);
    }

    /// A setting that has become invalid causes a warning and does not prevent the login.
    private void apply(Map<String, String> values, String source) {
        values.forEach((name, value) -> {
            try {
                context.settings.setDefaultFrom(source, name, value);
            } catch (SqlException e) {
                context.warn(e.state(), String.valueOf(e.getMessage()));
            }
        });
    }
}
