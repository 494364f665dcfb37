package dev.mainstay.sql;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.CatalogRepair;
import dev.mainstay.sql.deparse.SqlQuoting;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.session.SessionClient;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.Feature;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Gives the indexes of earlier releases their newest form. Runs on the leader, on one thread.
///
/// - An index that [KeyVersions] finds gets a plain REINDEX. If that fails, usually because of
///   duplicates, the index is marked invalid, so that no query uses it.
/// - An index that lacks records gets REINDEX CONCURRENTLY. If that fails, the index stays in use,
///   since scans compare its entries with the rows.
public final class IndexUpgrade {

    /// The classes of errors that a retry may not meet again.
    private static final Set<String> TRANSIENT =
            Set.of("08", "25", "3D", "40", "53", "55", "57", "72");

    /// The name of the copy that REINDEX CONCURRENTLY builds, before and after the swap.
    private static final Pattern COPY = Pattern.compile("_cc(new|old)\\d*$");

    private final TransactionManager transactions;
    private final Sessions sessions;
    private final SessionClient client;

    /// The storage numbers of the indexes that could not be given records.
    private final Set<Integer> failed = new HashSet<>();

    /// The epoch of the last catalog that left nothing to do, and whether it allowed records.
    private long cleanEpoch = -1;

    private boolean allowedRecords;

    public IndexUpgrade(TransactionManager transactions, Sessions sessions, SessionClient client) {
        this.transactions = transactions;
        this.sessions = sessions;
        this.client = client;
    }

    /// Whether [#run] has work to do.
    public boolean isNeeded() {
        long epoch = sessions.currentCatalog().epoch();
        boolean allowsRecords = transactions.store().allows(Feature.ENTRY_RECORDS);
        if (epoch == cleanEpoch && allowsRecords == allowedRecords) {
            return false;
        }
        if (catalogs().anyMatch(catalog -> !pending(catalog).isEmpty())) {
            return true;
        }
        cleanEpoch = epoch;
        allowedRecords = allowsRecords;
        return false;
    }

    private Stream<CatalogSnapshot> catalogs() {
        return sessions.currentCatalog().databases().stream()
                .map(database -> sessions.currentCatalog(database.oid()))
                .filter(catalog -> catalog.database(catalog.databaseOid()) != null);
    }

    /// Returns the indexes to drop, and then those to rebuild.
    private List<Relation.Index> pending(CatalogSnapshot catalog) {
        var found = new ArrayList<>(KeyVersions.outdated(catalog));
        if (transactions.store().allows(Feature.ENTRY_RECORDS)) {
            for (var table : catalog.relations()) {
                if (table.session() == 0 && !table.isPartitioned()) {
                    found.addAll(0, leftCopies(table));
                    table.indexes().stream()
                            .filter(index -> index.isValid() && index.mayHaveStaleEntries())
                            .filter(index ->
                                    !failed.contains(index.storage()) && !found.contains(index))
                            .forEach(found::add);
                }
            }
        }
        return found;
    }

    /// Returns the invalid copies that an interrupted rebuild of an index without records has left.
    private static List<Relation.Index> leftCopies(Relation table) {
        return table.indexes().stream()
                .filter(copy -> !copy.isValid() && COPY.matcher(copy.name()).find())
                .filter(copy ->
                        table.indexes().stream()
                                .anyMatch(index ->
                                        index.isValid()
                                                && index.hasRecords() != copy.hasRecords()
                                                && index.parts().equals(copy.parts())
                                                && Objects.equals(
                                                        index.predicate(), copy.predicate())))
                .toList();
    }

    /// Tries each index once, and reports one sentence about each that it has dealt with. Throws
    /// the last error that has left an index for a later try.
    public void run(Consumer<String> report) {
        SqlException failure = null;
        for (var catalog : catalogs().toList()) {
            for (var index : pending(catalog)) {
                var name = name(catalog, index);
                var subject =
                        catalog.databaseOid() == BuiltInObjects.FIRST_DATABASE
                                ? "index " + name
                                : "index "
                                        + name
                                        + " of database "
                                        + catalog.currentDatabase().name();
                try {
                    report.accept(subject + upgrade(catalog, index));
                } catch (SqlException e) {
                    failure = e.prefixed(subject + " still has its old form: ");
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private static String name(CatalogSnapshot catalog, Relation.Index index) {
        var table = Objects.requireNonNull(catalog.tableOfIndex(index.oid()));
        var schema = Objects.requireNonNull(catalog.namespace(table.namespace()));
        return SqlQuoting.quote(schema.name(), index.name());
    }

    private String upgrade(CatalogSnapshot catalog, Relation.Index index) {
        var name = name(catalog, index);
        if (!index.isValid()) {
            execute(catalog, "0", "DROP INDEX CONCURRENTLY IF EXISTS " + name);
            return " was left by a rebuild that did not finish, and is dropped";
        }
        boolean hasOldKeys = KeyVersions.outdated(catalog).contains(index);
        try {
            if (hasOldKeys) {
                // The short timeout keeps clients from queueing behind a REINDEX that waits.
                execute(catalog, "1s", "REINDEX INDEX " + name);
                return " has the new form of keys";
            }
            execute(catalog, "0", "REINDEX INDEX CONCURRENTLY " + name);
            return " is rebuilt, and records its entries";
        } catch (SqlException e) {
            var now = sessions.currentCatalog(catalog.databaseOid());
            var table = now.tableOfIndex(index.oid());
            if (TRANSIENT.contains(e.code().substring(0, 2))
                    || table == null
                    || !name.equals(name(now, Objects.requireNonNull(table.index(index.oid()))))) {
                throw e;
            }
            if (hasOldKeys) {
                CatalogRepair.invalidate(transactions, new CatalogStore(), index.oid());
                return " is invalid, and queries do not use it until REINDEX succeeds: "
                        + e.getMessage();
            }
            failed.add(index.storage());
            leftCopies(table).forEach(copy -> upgrade(now, copy));
            return " may lack rows until REINDEX succeeds: " + e.getMessage();
        }
    }

    private void execute(CatalogSnapshot catalog, String lockTimeout, String statement) {
        var settings =
                Map.of(
                        "application_name", "mainstay index upgrade",
                        "lock_timeout", lockTimeout,
                        "statement_timeout", "0",
                        "default_transaction_isolation", "read committed",
                        "default_transaction_read_only", "off");
        var database = catalog.currentDatabase().name();
        Containment.run(() -> sessions.executeInternal(database, client, settings, statement));
    }
}
