package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.ChangedDatabases;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.dispatch.CatalogRepair;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.session.client.DiscardingClient;
import dev.mainstay.sql.session.startup.InternalSession;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.IdentifierQuoting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives the indexes of earlier releases their newest form. Runs on the leader, on one thread.
///
/// - An index that [KeyVersions] finds gets a plain REINDEX. If that fails, usually because of
///   duplicates, the index is marked invalid, so that no query uses it.
/// - An index that lacks records gets REINDEX CONCURRENTLY. If that fails, the index stays in use,
///   since scans compare its entries with the rows.
///
/// A rebuild that fails because of the rows is not repeated, but every run throws its error until
/// the index is repaired or dropped. Nothing of that is stored: the catalog still shows the old
/// index, so a restarted or new leader tries once itself.
public final class IndexUpgrade {

    /// The classes of errors by which a change of leader or other DDL disturbs a rebuild.
    private static final Set<String> DISTURBANCES = Set.of("25", "3D", "55");

    /// After an error that may pass, an index waits this many times as long as the attempt took,
    /// and at least twice as long as the last time.
    private static final int PAUSE_FACTOR = 10;

    private static final long PAUSE_NANOS_MAX = Duration.ofMinutes(10).toNanos();

    /// While DDL goes on and nothing is left to do, [#isNeeded] visits so many relations a call on
    /// average. It is called each second.
    private static final int RELATIONS_PER_CALL = 1_000;

    private final TransactionManager transactions;
    private final Sessions sessions;

    /// An index with its present entries. A rebuild gives it another storage number.
    private record IndexId(int database, int oid, int storage) {
        IndexId(CatalogSnapshot catalog, Index index) {
            this(catalog.databaseOid(), index.oid(), index.storage());
        }
    }

    /// The last attempt on an index.
    ///
    /// @param error has a message that continues a sentence about the index
    /// @param isFinal whether only the operator can remove the cause
    private record Failure(SqlException error, boolean isFinal, long endedNanos, long pauseNanos) {
        boolean isDue() {
            return !isFinal && System.nanoTime() - endedNanos >= pauseNanos;
        }
    }

    private Map<IndexId, Failure> failures = new HashMap<>();

    /// The epoch of the last catalog that left nothing to do.
    private long cleanEpoch = -1;

    /// The calls of [#isNeeded] that will not look at a changed catalog.
    private int skipped;

    public IndexUpgrade(TransactionManager transactions, Sessions sessions) {
        this.transactions = transactions;
        this.sessions = sessions;
    }

    /// Whether [#run] has work to do, or a failure to throw.
    public boolean isNeeded() {
        long epoch = sessions.currentCatalog().epoch();
        if (epoch == cleanEpoch || --skipped >= 0) {
            return false;
        }
        skipped = 0;
        int relations = 0;
        var changed = ChangedDatabases.since(Math.max(0, cleanEpoch), transactions);
        for (var each = catalogs(changed::contains).iterator(); each.hasNext(); ) {
            var catalog = each.next();
            if (!pending(catalog).isEmpty()) {
                return true;
            }
            relations += catalog.relationCount();
        }
        skipped = relations / RELATIONS_PER_CALL;
        failures.clear();
        cleanEpoch = epoch;
        return false;
    }

    private Stream<CatalogSnapshot> catalogs(IntPredicate isWanted) {
        return sessions.currentCatalog().databases().stream()
                .filter(database -> isWanted.test(database.oid()))
                .map(database -> sessions.currentCatalog(database.oid()))
                .filter(catalog -> catalog.database(catalog.databaseOid()) != null);
    }

    /// Returns the indexes to drop, and then those to rebuild.
    private List<Index> pending(CatalogSnapshot catalog) {
        var found = new ArrayList<>(KeyVersions.outdated(catalog));
        for (var table : catalog.relations()) {
            if (table.session() != 0 || table.isPartitioned()) {
                continue;
            }
            // After a final failure a copy belongs to the operator's REINDEX, which may still run.
            if (table.indexes().stream().noneMatch(index -> isGivenUp(catalog, index))) {
                found.addAll(0, leftCopies(table));
            }
            for (var index : table.indexes()) {
                boolean isOld =
                        index.isValid()
                                ? index.mayHaveStaleEntries()
                                : index.isReady()
                                        && !index.isCopy()
                                        && KeyVersions.hasFaultyKeys(index, catalog);
                if (isOld && !found.contains(index)) {
                    found.add(index);
                }
            }
        }
        return found;
    }

    private boolean isGivenUp(CatalogSnapshot catalog, Index index) {
        var failure = failures.get(new IndexId(catalog, index));
        return failure != null && failure.isFinal;
    }

    /// Returns the invalid copies that an interrupted rebuild of an index without records has left.
    private static List<Index> leftCopies(Relation table) {
        return table.indexes().stream()
                .filter(Index::isCopy)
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

    /// Tries each index that is due, and reports one sentence about each that it has dealt with.
    /// Then throws an error that names all indexes whose last attempt has failed.
    public void run(Consumer<String> report) {
        var remaining = new HashMap<IndexId, Failure>();
        var errors = new ArrayList<SqlException>();
        for (var catalog : catalogs(_ -> true).toList()) {
            for (var index : pending(catalog)) {
                var id = new IndexId(catalog, index);
                var subject =
                        "index %s of database %s"
                                .formatted(name(catalog, index), catalog.currentDatabase().name());
                var failure = failures.get(id);
                if (failure == null || failure.isDue()) {
                    failure =
                            attempt(catalog, index, failure, text -> report.accept(subject + text));
                }
                if (failure != null) {
                    remaining.put(id, failure);
                    errors.add(failure.error.prefixed(subject));
                }
            }
        }
        failures = remaining;
        if (!errors.isEmpty()) {
            var all =
                    errors.stream().map(SqlException::getMessage).collect(Collectors.joining("\n"));
            throw errors.getFirst()
                    .reworded(
                            errors.size() == 1
                                    ? all
                                    : errors.size() + " indexes have failed:\n" + all);
        }
    }

    /// Returns null if the index is dealt with.
    private @Nullable Failure attempt(
            CatalogSnapshot catalog, Index index, @Nullable Failure last, Consumer<String> report) {
        long begun = System.nanoTime();
        try {
            var error = upgrade(catalog, index, report);
            return error == null ? null : new Failure(error, true, 0, 0);
        } catch (SqlException e) {
            long now = System.nanoTime();
            long pause =
                    Math.max(PAUSE_FACTOR * (now - begun), last == null ? 0 : 2 * last.pauseNanos);
            var error = describe(" still has its old form: ", e, index);
            return new Failure(error, false, now, Math.min(pause, PAUSE_NANOS_MAX));
        }
    }

    /// Puts an error's detail into its message, and the index's name in place of its copy's.
    private static SqlException describe(String outcome, SqlException error, Index index) {
        var message = String.valueOf(error.getMessage());
        var named = error.fields().constraint();
        if (named != null && Index.isNameOfCopy(named)) {
            message = message.replace(named, index.name());
        }
        var detail = error.fields().detail();
        return error.reworded(outcome + message + (detail == null ? "" : ": " + detail));
    }

    private static String name(CatalogSnapshot catalog, Index index) {
        var table = Objects.requireNonNull(catalog.tableOfIndex(index.oid()));
        var schema = Objects.requireNonNull(catalog.namespace(table.namespace()));
        return IdentifierQuoting.quote(schema.name(), index.name());
    }

    /// Returns the error of a rebuild that has failed for good, else null. Throws an error that a
    /// later attempt may not meet.
    private @Nullable SqlException upgrade(
            CatalogSnapshot catalog, Index index, Consumer<String> report) {
        var name = name(catalog, index);
        if (index.isCopy()) {
            drop(catalog, index);
            report.accept(" was left by a rebuild that did not finish, and is dropped");
            return null;
        }
        boolean hasOldKeys = KeyVersions.hasFaultyKeys(index, catalog);
        try {
            if (hasOldKeys) {
                // The short timeout keeps clients from queueing behind a REINDEX that waits.
                execute(catalog, "1s", "REINDEX INDEX " + name);
                report.accept(" has the new form of keys");
            } else {
                execute(catalog, "0", "REINDEX INDEX CONCURRENTLY " + name);
                report.accept(" has been rebuilt");
            }
            return null;
        } catch (SqlException e) {
            var now = sessions.currentCatalog(catalog.databaseOid());
            var table = now.tableOfIndex(index.oid());
            if (mayPass(e)
                    || table == null
                    || !name.equals(name(now, Objects.requireNonNull(table.index(index.oid()))))) {
                throw e;
            }
            if (!hasOldKeys) {
                leftCopies(table).forEach(copy -> drop(now, copy));
            } else if (index.isValid()) {
                CatalogRepair.invalidate(transactions, new CatalogStore(), index.oid());
            }
            var outcome = hasOldKeys ? " is invalid, and queries do not use it" : " may lack rows";
            var error = describe(outcome + " until REINDEX succeeds: ", e, index);
            report.accept(String.valueOf(error.getMessage()));
            return error;
        }
    }

    private static boolean mayPass(SqlException error) {
        return error.isOfSessionOrNode()
                || (!error.hasChosenCode() && DISTURBANCES.contains(error.code().substring(0, 2)));
    }

    private void drop(CatalogSnapshot catalog, Index copy) {
        execute(catalog, "0", "DROP INDEX CONCURRENTLY IF EXISTS " + name(catalog, copy));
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
        Containment.run(() -> {
            try (var session =
                    new InternalSession(sessions, database, new DiscardingClient(), settings)) {
                session.query(statement);
            }
        });
    }
}
