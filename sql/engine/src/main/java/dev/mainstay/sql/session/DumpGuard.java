package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.setting.ServerVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Fails a dump that would lose what [DumpLosses] lists. It recognizes pg_dump and pg_dumpall by
/// their queries, because a user can give them any `application_name`. One instance per session.
final class DumpGuard {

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

    /// The start of pg_dumpall's query for memberships. Early releases of 15 go on with `id`.
    private static final String MEMBERSHIPS = "SELECT ur.rolname AS role";

    /// The starts of pg_dump's queries for publications, subscriptions and default privileges.
    private static final String PUBLICATIONS = "SELECT p.tableoid, p.oid, p.pubname, ";

    private static final String SUBSCRIPTIONS = "SELECT s.tableoid, s.oid, s.subname,\n";

    private static final String DEFAULT_GRANTS = "SELECT oid, tableoid, defaclrole, ";

    /// A query that pg_dump leaves out with `--no-privileges`.
    private static final String PRIVILEGES =
            "SELECT objoid, classoid, objsubid, privtype, initprivs FROM pg_init_privs";

    private static final String HINT =
            "Dump with the programs of PostgreSQL 18 and PGOPTIONS='-c ha.postgres_version=18'.";

    private static final int NAMED_OBJECTS_MAX = 20;

    private final SessionContext context;

    /// Whether the last query for relations came from pg_dump 18. That version reads more than the
    /// older ones even in the shape of 15.
    private boolean isPgDump18;

    /// Where the relations and default privileges of the last dump have the privilege HISTORY.
    private List<String> historyGrants = List.of();

    DumpGuard(SessionContext context) {
        this.context = context;
    }

    /// Looks at a simple query before it runs. Throws 0A000 if it belongs to a dump that would
    /// change or drop an object.
    void check(String query) {
        if (query.startsWith(TABLES)) {
            isPgDump18 = query.contains("relallfrozen");
        }
        if (context.backend.isDumping || query.startsWith(TABLES)) {
            context.backend.isDumping = context.block.state() == TransactionBlock.State.OPEN;
        }
        if (query.startsWith(MEMBERSHIPS) && query.contains(", um.rolname AS member, ")) {
            refuse(DumpLosses::changedMemberships);
        } else if (query.startsWith(ROLE_GRANTS) && query.contains("CASE WHEN m.rolinherit THEN")) {
            checkRoleGrants();
        } else if (query.startsWith(COLUMNS)) {
            checkObjects(query);
        } else if (query.startsWith(PRIVILEGES)) {
            refuseLostHistory();
        } else if (query.startsWith(PUBLICATIONS)) {
            refuse(DumpLosses::changedPublications);
        } else if (query.startsWith(SUBSCRIPTIONS)) {
            refuse(DumpLosses::changedSubscriptions);
        } else if (query.startsWith(DEFAULT_GRANTS)) {
            refuse(catalog -> DumpLosses.changedGrants(catalog, isPgDump18));
        }
    }

    private void refuseLostHistory() {
        if (!historyGrants.isEmpty()
                && !"on".equals(context.env.setting("ha.dump_without_history"))) {
            throw SqlErrors.notSupported("a dump cannot hold the privilege HISTORY")
                    .withDetail("It is granted %s.".formatted(list(historyGrants)))
                    .withHint(
                            "Dump with PGOPTIONS='-c ha.dump_without_history=on', and grant it"
                                    + " again after a restore.");
        }
    }

    private static String list(List<String> objects) {
        return String.join("; ", objects.subList(0, Math.min(objects.size(), NAMED_OBJECTS_MAX)));
    }

    private boolean isAt15() {
        return context.settings.version() == ServerVersion.V15;
    }

    private void checkRoleGrants() {
        var changed =
                DumpLosses.changedMemberships(context.node.currentCatalog(context.databaseOid));
        if (isAt15() && !changed.isEmpty()) {
            throw SqlErrors.notSupported(
                            "the catalogs of PostgreSQL 15 cannot show " + changed.getFirst())
                    .withHint("Connect with PGOPTIONS='-c ha.postgres_version=18'.");
        }
    }

    private void refuse(Function<CatalogView, List<String>> losses) {
        if (isAt15()) {
            refuse(losses.apply(context.node.currentCatalog(context.databaseOid)));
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
        historyGrants = DumpLosses.historyGrants(catalog, dumped);
        if (!isAt15()) {
            return;
        }
        var changed = new ArrayList<>(DumpLosses.changedObjects(catalog, dumped));
        if (!isPgDump18) {
            dumped.forEach(
                    table -> changed.addAll(DumpLosses.changedByOlderPrograms(catalog, table)));
        }
        refuse(changed);
    }

    private static void refuse(List<String> changed) {
        if (!changed.isEmpty()) {
            throw SqlErrors.notSupported(
                            "a dump in the shape of PostgreSQL 15 cannot hold "
                                    + changed.getFirst())
                    .withDetail("It would change or drop: %s.".formatted(list(changed)))
                    .withHint(HINT);
        }
    }
}
