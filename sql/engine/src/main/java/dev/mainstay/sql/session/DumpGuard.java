package dev.mainstay.sql.session;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredStems;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.kind.TriggerEvent;
import dev.mainstay.sql.service.Backend;
import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/// Recognizes pg_dump and the scripts that it writes, which no other class does. It fails a dump
/// that would lose what [DumpLosses] lists, and a restore that would store something else than was
/// dumped. A statement of a script that runs means what it means in any other session.
///
/// A user can give the programs any `application_name`, so the checks go by their queries. One
/// instance per session.
public final class DumpGuard {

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

    /// The comment that pg_restore sends ahead of a script. psql drops it, and the workers of
    /// `pg_restore -j` do not send it.
    private static final String DUMPED_FROM = "-- Dumped from database version ";

    /// Leaves out Mainstay, whose reported version need not be that of its stemmers and rules.
    private static final Pattern DUMPED_VERSION =
            Pattern.compile(DUMPED_FROM + "(\\d{1,2}+)(?!.*Mainstay)");

    private static final String HINT =
            "Dump with the programs of PostgreSQL 18 and PGOPTIONS='-c ha.postgres_version=18'.";

    private static final int NAMED_OBJECTS_MAX = 20;

    private final SessionContext context;

    /// Whether the last query for relations came from pg_dump 18. That version reads more than the
    /// older ones even in the shape of 15.
    private boolean isPgDump18;

    /// Where the relations and default privileges of the last dump have the privilege HISTORY.
    private List<String> historyGrants = List.of();

    private boolean isDumping;

    /// The major version that [#DUMPED_FROM] has named, or 0.
    private int dumpedVersion;

    DumpGuard(SessionContext context) {
        this.context = context;
    }

    /// Looks at a simple query before it runs. Throws 0A000 if it belongs to a dump that would
    /// change or drop an object.
    void check(String query) {
        if (query.startsWith(TABLES)) {
            isPgDump18 = query.contains("relallfrozen");
        }
        if (isDumping || query.startsWith(TABLES)) {
            isDumping = context.block.state() == TransactionBlock.State.OPEN;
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
        } else if (query.startsWith(DUMPED_FROM)) {
            var version = DUMPED_VERSION.matcher(query);
            dumpedVersion = version.lookingAt() ? Integer.parseInt(version.group(1)) : 0;
        }
    }

    /// Returns whether pg_dump reads the catalogs in this transaction.
    boolean isDumping() {
        return isDumping;
    }

    /// Turns `transaction_timeout` off for pg_dump, which does so itself only if the server reports
    /// version 17 or later.
    public void liftTransactionTimeout(Map<String, String> startupParameters) {
        if (startupParameters.getOrDefault("application_name", "").matches("pg_dump(all)?")) {
            context.settings.setDefaultUnchecked("transaction_timeout", "0");
        }
    }

    /// Returns whether the session has run the SETs with which the scripts of pg_dump or pg_dumpall
    /// begin.
    public boolean isRestoring() {
        var own = context.settings.sessionValues(false);
        return own.containsKey("client_encoding")
                && own.containsKey("standard_conforming_strings")
                && (own.containsKey("xmloption")
                        || own.containsKey("default_transaction_read_only"));
    }

    /// Returns the major version of the dumped server, with 15 for all up to 16, or 0 if it is
    /// unknown. The programs of 17 and later set `transaction_timeout`, and write the same
    /// statements for a server of 15 as for one of 18.
    private int restoredVersion() {
        return context.settings.sessionValues(false).containsKey("transaction_timeout")
                ? dumpedVersion
                : 15;
    }

    /// See [Backend#checkRestoredMeaning].
    void checkRestoredMeaning(String statement, boolean hasMeaningOf17) {
        var settings = context.settings;
        boolean isChosen =
                settings.ddlRules() != DdlRules.AUTO
                        && !"default".equals(settings.source(DdlRules.SETTING));
        boolean isOf17 = restoredVersion() == 0 || restoredVersion() >= 17;
        if (isRestoring() && !isChosen && isOf17 != hasMeaningOf17) {
            throw SqlErrors.wrongState(statement + " may mean something else in the dumped server")
                    .withHint(
                            "Load the dump again with PGOPTIONS='-c ha.ddl_rules=15' for PostgreSQL"
                                    + " 15 or 16, or with 17 or 18 for those versions.");
        }
    }

    /// Throws 55000 unless the vectors that a script loads into a table are known to have the stems
    /// of the database. Call it only if the session [#isRestoring].
    public void checkRestoredStems(Relation table) {
        var catalog = context.env.catalog();
        var database = catalog.currentDatabase();
        int version = restoredVersion();
        boolean fits =
                (version == 0 || database.findsBothStems())
                        ? database.areStemsChosen()
                        : context.backend.versionDefaults().hasStems18(database) == (version >= 18);
        if (fits
                || StoredStems.dumpedColumns(table, catalog)
                        .allMatch(column -> isComputedByTrigger(table, column))) {
            return;
        }
        var stems = version >= 18 ? "18" : "15";
        throw SqlErrors.wrongState(
                        version == 0
                                ? "the dump does not say which text search stemmers \"%s\" needs"
                                        .formatted(table.name())
                                : "\"%s\" needs the text search stemmers of PostgreSQL %s"
                                        .formatted(table.name(), stems))
                .withDetail("Under other stemmers, searches would miss rows.")
                .withHint(
                        ("Run ALTER DATABASE %s SET ha.stemmer_version = %s, and load the dump"
                             + " again. If the dump creates its database, set the value for"
                             + " template0.")
                                .formatted(
                                        IdentifierQuoting.quote(database.name()),
                                        version == 0
                                                ? "18 for a dump of PostgreSQL 18, or = 15 for 15"
                                                        + " to 17"
                                                : stems));
    }

    /// Returns whether `tsvector_update_trigger` replaces each loaded value of a column.
    private boolean isComputedByTrigger(Relation table, Column column) {
        return table.triggers().stream()
                .anyMatch(trigger ->
                        trigger.updatesVector()
                                && trigger.isEnabled(context.env.isReplicaSession())
                                && trigger.events().contains(TriggerEvent.INSERT)
                                && trigger.condition() == null
                                && trigger.arguments().indexOf(column.name()) == 0);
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
        var versions = context.backend.versionDefaults();
        var changed = new ArrayList<>(DumpLosses.changedObjects(catalog, dumped, versions));
        if (!isPgDump18) {
            dumped.forEach(table ->
                    changed.addAll(DumpLosses.changedByOlderPrograms(catalog, table, versions)));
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
