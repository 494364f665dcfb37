package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.setting.ServerVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Keeps a dump in the shape of PostgreSQL 15 from silently losing what [DumpLosses] lists. It
/// recognizes pg_dump and pg_dumpall by their queries, because a user can give them any
/// `application_name`. One instance per session.
///
/// pg_dump prints a warning only until it has sent its opening query. An error stops it at any
/// time.
final class DumpGuard {

    private static final String OPENING = "SELECT pg_catalog.set_config('search_path', '', false);";

    /// The other programs of PostgreSQL that begin with [#OPENING].
    private static final Set<String> OTHER_PROGRAMS =
            Set.of(
                    "clusterdb",
                    "createdb",
                    "createuser",
                    "dropdb",
                    "dropuser",
                    "pg_amcheck",
                    "pg_dumpall",
                    "pg_restore",
                    "pg_rewind",
                    "psql",
                    "reindexdb",
                    "vacuumdb",
                    "vacuumlo");

    /// The start of pg_dump's query for relations, the first one that reads their ACLs.
    private static final String TABLES =
            "SELECT c.tableoid, c.oid, c.relname, c.relnamespace, c.relkind, c.reltype, ";

    /// The start of the query for psql's `\drg`, which derives the options of a membership from its
    /// member if the server reports 15.
    private static final String ROLE_GRANTS = "SELECT m.rolname AS \"";

    /// The start of pg_dump's query for columns, and its list of the relations in the dump.
    private static final String COLUMNS = "SELECT\na.attrelid,\na.attnum,\n";

    private static final Pattern DUMPED =
            Pattern.compile(
                    "FROM unnest\\('\\{([\\d,]*)}'::pg_catalog\\.oid\\[]\\) AS src\\(tbloid\\)");

    /// The start of pg_dumpall's query for memberships.
    private static final String MEMBERSHIPS = "SELECT ur.rolname AS role, um.rolname AS member, ";

    /// The starts of pg_dump's queries for publications and for subscriptions.
    private static final String PUBLICATIONS = "SELECT p.tableoid, p.oid, p.pubname, ";

    private static final String SUBSCRIPTIONS = "SELECT s.tableoid, s.oid, s.subname,\n";

    private static final String HINT =
            "Dump with the programs of PostgreSQL 18 and PGOPTIONS='-c ha.postgres_version=18'.";

    private static final int NAMED_OBJECTS_MAX = 20;

    private final SessionContext context;

    /// Whether the session has sent no simple query yet.
    private boolean isFirst = true;

    DumpGuard(SessionContext context) {
        this.context = context;
    }

    /// Looks at a simple query before it runs. Throws 0A000 if it belongs to a dump that would
    /// change or drop an object.
    void check(String query) {
        boolean isOpening = isFirst && query.equals(OPENING);
        isFirst = false;
        if (context.backend.isDumping || query.startsWith(TABLES)) {
            context.backend.isDumping = context.block.state() == TransactionBlock.State.OPEN;
        }
        if (isOpening && mayBePgDump()) {
            warn(DumpLosses::ofDatabase, HINT);
        } else if (query.startsWith(MEMBERSHIPS)) {
            warn(catalog -> DumpLosses.ofRoles(catalog, "a dump of the roles"), HINT);
        } else if (query.startsWith(ROLE_GRANTS) && query.contains("CASE WHEN m.rolinherit THEN")) {
            warn(
                    catalog -> DumpLosses.ofRoles(catalog, "this list"),
                    "Connect with PGOPTIONS='-c ha.postgres_version=18'.");
        } else if (query.startsWith(COLUMNS) && isAt15()) {
            checkObjects(query);
        } else if (query.startsWith(PUBLICATIONS) && isAt15()) {
            refuse(
                    DumpLosses.changedPublications(
                            context.node.currentCatalog(context.databaseOid)));
        } else if (query.startsWith(SUBSCRIPTIONS) && isAt15()) {
            refuse(
                    DumpLosses.changedSubscriptions(
                            context.node.currentCatalog(context.databaseOid)));
        }
    }

    private boolean isAt15() {
        return context.settings.version() == ServerVersion.V15;
    }

    private boolean mayBePgDump() {
        return context.replication == null
                && !OTHER_PROGRAMS.contains(context.settings.get("application_name"));
    }

    private void warn(Function<CatalogView, List<String>> losses, String hint) {
        if (isAt15()) {
            for (var loss : losses.apply(context.node.currentCatalog(context.databaseOid))) {
                context.sendNotice(
                        new Notice(
                                Notice.Severity.WARNING,
                                new SqlException(SqlState.WARNING, loss).withHint(hint)));
            }
        }
    }

    private void checkObjects(String query) {
        var list = DUMPED.matcher(query);
        if (!list.find() || context.block.state() != TransactionBlock.State.OPEN) {
            return;
        }

        var catalog = context.env.freshCatalog().ofSnapshot();
        var dumped = new ArrayList<Relation>();
        for (var oid : list.group(1).split(",", -1)) {
            var relation =
                    oid.isEmpty() || oid.length() > 10
                            ? null
                            : catalog.relation((int) Long.parseLong(oid));
            if (relation != null) {
                dumped.add(relation);
            }
        }
        refuse(DumpLosses.changedObjects(catalog, dumped));
    }

    private static void refuse(List<String> changed) {
        if (!changed.isEmpty()) {
            throw SqlErrors.notSupported(
                            "a dump in the shape of PostgreSQL 15 cannot hold "
                                    + changed.getFirst())
                    .withDetail(
                            "It would change or drop: %s."
                                    .formatted(
                                            String.join(
                                                    "; ",
                                                    changed.subList(
                                                            0,
                                                            Math.min(
                                                                    changed.size(),
                                                                    NAMED_OBJECTS_MAX)))))
                    .withHint(HINT);
        }
    }
}
