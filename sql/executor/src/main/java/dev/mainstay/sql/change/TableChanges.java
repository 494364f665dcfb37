package dev.mainstay.sql.change;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.service.ChangeHistory;
import dev.mainstay.sql.table.layout.TableLayouts;
import dev.mainstay.sql.txn.TransactionManager;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The entry point of `ha.changes` on one node, with the caches that its readers share.
/// Thread-safe.
public final class TableChanges {

    final TransactionManager transactions;
    final CatalogHistory catalogs = new CatalogHistory();
    final TableLayouts layouts = new TableLayouts();

    public TableChanges(TransactionManager transactions) {
        this.transactions = transactions;
    }

    /// Returns the service for one session.
    public ChangeHistory of(Env env) {
        return new ChangeHistory() {
            @Override
            public long erase(Erasure request) {
                return new HistoryEraser(transactions, env).run(request);
            }

            @Override
            public long lsnOf(long revision) {
                return RevisionLsns.lsnOf(transactions, revision);
            }

            @Override
            public long revisionOf(long lsn) {
                return RevisionLsns.revisionOf(transactions, lsn);
            }

            @Override
            public Iterator<@Nullable Object> read(Request request) {
                return new ChangeReader(TableChanges.this, env, request);
            }
        };
    }
}
