package dev.mainstay.sql;

import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.CatalogRepair;
import dev.mainstay.sql.deparse.SqlQuoting;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.Containment;
import dev.mainstay.sql.session.SessionClient;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.txn.TransactionManager;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// Runs REINDEX on the indexes that [KeyVersions] finds, each in a transaction of its own. An index
/// that cannot be built, usually because of duplicates, is marked invalid, so that no query uses
/// it. Runs on the leader, once every member reads the new keys. Only the first database can have
/// such indexes, since CREATE DATABASE does not copy them.
public final class IndexUpgrade {

    /// The classes of errors that a retry may not meet again.
    private static final Set<String> TRANSIENT = Set.of("08", "25", "40", "53", "55", "57", "72");

    /// The short lock timeout keeps clients from queueing behind a REINDEX that waits.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "application_name", "mainstay index upgrade",
                    "lock_timeout", "1s",
                    "statement_timeout", "0",
                    "default_transaction_isolation", "read committed",
                    "default_transaction_read_only", "off");

    private final TransactionManager transactions;
    private final Sessions sessions;
    private final SessionClient client;

    /// The epoch of the last catalog without outdated indexes.
    private long cleanEpoch = -1;

    public IndexUpgrade(TransactionManager transactions, Sessions sessions, SessionClient client) {
        this.transactions = transactions;
        this.sessions = sessions;
        this.client = client;
    }

    /// Whether [#run] has work to do. Not thread-safe.
    public boolean isNeeded() {
        var catalog = sessions.currentCatalog();
        if (catalog.epoch() != cleanEpoch && KeyVersions.outdated(catalog).isEmpty()) {
            cleanEpoch = catalog.epoch();
        }
        return catalog.epoch() != cleanEpoch;
    }

    /// Tries each outdated index once, and reports one sentence about each that it has dealt with.
    /// Throws the last error that has left an index for a later try.
    public void run(Consumer<String> report) {
        var catalog = sessions.currentCatalog();
        SqlException failure = null;
        for (var index : KeyVersions.outdated(catalog)) {
            var table = Objects.requireNonNull(catalog.tableOfIndex(index.oid()));
            var schema = catalog.namespace(table.namespace());
            if (schema != null) {
                var name = SqlQuoting.quote(schema.name(), index.name());
                try {
                    report.accept("index " + name + upgrade(index, name));
                } catch (SqlException e) {
                    failure = e.prefixed("index " + name + " still has the old form of keys: ");
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private String upgrade(Relation.Index index, String name) {
        try {
            Containment.run(
                    () -> sessions.executeInternal(client, SETTINGS, "REINDEX INDEX " + name));
            return " has the new form of keys";
        } catch (SqlException e) {
            if (TRANSIENT.contains(e.code().substring(0, 2))
                    || sessions.currentCatalog().tableOfIndex(index.oid()) == null
                    || e.code().equals("42P01")) {
                throw e;
            }
            CatalogRepair.invalidate(transactions, new CatalogStore(), index.oid());
            return " is invalid, and queries do not use it until REINDEX succeeds: "
                    + e.getMessage();
        }
    }
}
