package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ChangedDatabases;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.catalog.StoredStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.parallel.WorkerEnv;
import dev.mainstay.sql.log.LogEntry;
import dev.mainstay.sql.log.LogPrefix;
import dev.mainstay.sql.log.LogRecord;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.setting.LogSettings;
import dev.mainstay.sql.setting.SettingRules;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.sql.type.Formats;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Analyzes the tables that have changed enough, by the rules and settings of PostgreSQL's
/// autovacuum. Every node counts the changes, and the leader analyzes. For one thread at a time.
///
/// It takes no lock and has no session, so no statement can wait for it. Its commit is refused if
/// DDL has changed the table meanwhile, and the next round tries again.
public final class AutoAnalyze {

    private static final long EPOCH_MILLIS = 946_684_800_000L;

    private final TransactionManager transactions;
    private final StoredTables tables;
    private final Sessions sessions;
    private final CatalogStore catalogs;

    /// The tables of a database in which nothing was due, and the sum of their changes then.
    @SuppressWarnings("ArrayRecordComponent") // A visit is never compared.
    private record Visit(int[] storages, long changes) {}

    /// By database. A round skips a database that is as it was, so that its catalog is not loaded.
    private final Map<Integer, Visit> visits = new HashMap<>();

    /// The epoch and the settings for which the visits hold.
    private long epoch;

    private Map<String, String> settings = Map.of();

    public AutoAnalyze(
            TransactionManager transactions,
            StoredTables tables,
            Sessions sessions,
            CatalogStore catalogs) {
        this.transactions = transactions;
        this.tables = tables;
        this.sessions = sessions;
        this.catalogs = catalogs;
    }

    /// Runs one round. Whatever goes wrong with one table, the others are analyzed.
    ///
    /// @param failures receives each table or database that could not be analyzed, and why
    public void run(BiConsumer<String, SqlException> failures) {
        var databases = sessions.currentCatalog().databases();
        if (!isOn()) {
            return;
        }
        tables.countChanges();
        if (!transactions.store().isStandby()) {
            forgetOutdatedVisits();
            for (var database : databases) {
                var last = visits.get(database.oid());
                if (last == null || last.changes != tables.countedChanges(last.storages)) {
                    visits.remove(database.oid());
                    contain(
                            "database " + database.name(),
                            () -> visit(sessions.currentCatalog(database.oid()), failures),
                            failures);
                }
            }
        }
    }

    private void forgetOutdatedVisits() {
        var changed = ChangedDatabases.since(epoch, transactions);
        var now = catalogs.system();
        visits.keySet().removeIf(oid -> changed.contains(oid) || !now.equals(settings));
        epoch = changed.epoch();
        settings = now;
    }

    private void visit(CatalogView catalog, BiConsumer<String, SqlException> failures) {
        var analyzed = catalog.relations().stream().filter(AutoAnalyze::isAnalyzed).toList();
        int[] storages = analyzed.stream().mapToInt(Relation::storage).toArray();
        visits.put(catalog.databaseOid(), new Visit(storages, tables.countedChanges(storages)));
        for (var table : analyzed) {
            contain(
                    "table " + name(table, catalog),
                    () -> analyzeIfDue(table, catalog),
                    failures.andThen((_, _) -> visits.remove(catalog.databaseOid())));
        }
    }

    private static void contain(
            String name, Runnable work, BiConsumer<String, SqlException> failures) {
        try {
            Containment.run(work);
        } catch (SqlException e) {
            failures.accept(name, e);
        }
    }

    private static String name(Relation table, CatalogView catalog) {
        var schema = catalog.namespace(table.namespace());
        return "%s.%s.%s"
                .formatted(
                        catalog.currentDatabase().name(),
                        schema == null ? "?" : schema.name(),
                        table.name());
    }

    private void analyzeIfDue(Relation table, CatalogView catalog) {
        if (isDue(table, catalog)) {
            visits.remove(catalog.databaseOid());
            if (!transactions.store().isStandby() && isOn()) {
                long began = System.nanoTime();
                analyze(catalog.databaseOid(), table.oid());
                log(table, catalog, (System.nanoTime() - began) / 1_000_000);
            }
        }
    }

    private void log(Relation table, CatalogView catalog, long millis) {
        double least = option(table, "log_autovacuum_min_duration");
        if (least >= 0 && millis >= least) {
            var message =
                    String.format(
                            Locale.ROOT,
                            "automatic analyze of table \"%s\" system usage: elapsed: %.2f s",
                            name(table, catalog),
                            millis / 1e3);
            sessions.log.write(
                    LogSettings.ofSystem(catalogs.system()),
                    LogPrefix.withoutSession(
                            "autovacuum worker", "", catalog.currentDatabase().name(), null, 0),
                    LogRecord.Kind.REQUESTED,
                    LogEntry.of(message));
        }
    }

    private boolean isOn() {
        return SettingRules.value("autovacuum", catalogs.system()).equals("on");
    }

    private static boolean isAnalyzed(Relation table) {
        return AnalyzeTables.isStored(table)
                && table.session() == 0
                && (!table.options().containsKey("autovacuum_enabled")
                        || table.isOn("autovacuum_enabled"));
    }

    private boolean isDue(Relation table, CatalogView catalog) {
        var known = catalog.statistics(table.oid());
        double threshold =
                option(table, "autovacuum_analyze_threshold")
                        + option(table, "autovacuum_analyze_scale_factor")
                                * (known == null ? 0 : known.rows());
        if (known != null && known.storage() != 0 && known.storage() != table.storage()) {
            // After TRUNCATE or a rewrite, the old number of rows says nothing.
            threshold = option(table, "autovacuum_analyze_threshold");
        }
        long enough = (long) threshold + 1;
        return tables.modifiedRows(table, known, () -> countRows(table, enough)) >= enough;
    }

    /// Returns a table's own value of a setting, or else the cluster's.
    private double option(Relation table, String name) {
        var own = table.options().get(name);
        return Double.parseDouble(
                SettingRules.value(name, own == null ? catalogs.system() : Map.of(name, own)));
    }

    private long countRows(Relation table, long max) {
        long count = 0;
        try (var view = transactions.store().open();
                var rows =
                        view.records(
                                TableLayout.prefix(table.storage()),
                                TableLayout.prefix(table.storage() + 1),
                                false)) {
            while (count < max && rows.next()) {
                count++;
            }
        }
        return count;
    }

    private TableStatistics sample(
            Relation table, CatalogView catalog, Transaction transaction, long now) {

        var subjects = new StatisticsSubjects(table, catalog, true);
        var memory = new StatementMemory(0, StatementMemory.USUAL_CEILING);
        // An environment that has refused one call refuses all, so each expression gets its own.
        var compiled =
                subjects.compile(() ->
                        new Execution(
                                new WorkerEnv(Formats.DEFAULT, now, catalog, () -> false),
                                null,
                                tables,
                                new @Nullable Object[0],
                                memory));
        var summary = catalog.statistics(table.oid());
        return subjects.withFormer(
                AnalyzeTables.sample(transactions, transaction, table, catalog, compiled, now),
                () ->
                        summary == null
                                ? null
                                : StoredStatistics.read(summary, catalog, transaction));
    }

    private void analyze(int databaseOid, int oid) {
        try (var internal = transactions.beginInternal(databaseOid, 0)) {
            var transaction = internal.transaction();
            var session = new SessionCatalog(catalogs);
            var catalog = session.snapshot(transaction);
            var table = catalog.relation(oid);
            if (table != null) {
                var descriptor = transaction.descriptorKey(oid);
                transaction
                        .readSet()
                        .expectRevision(
                                descriptor,
                                Objects.requireNonNull(transaction.getCommitted(descriptor))
                                        .revision());
                long now = (System.currentTimeMillis() - EPOCH_MILLIS) * 1_000;
                var statistics = sample(table, catalog, transaction, now);
                new CatalogEditor(transactions, transaction, session, catalog)
                        .put(statistics.after(catalog.statistics(oid), table.storage(), true));
            }
            internal.commit();
        }
    }
}
