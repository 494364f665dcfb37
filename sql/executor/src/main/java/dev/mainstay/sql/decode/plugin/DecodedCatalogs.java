package dev.mainstay.sql.decode.plugin;

import dev.mainstay.sql.catalog.CatalogHistory;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.txn.ReplacedDefinitions;
import dev.mainstay.sql.txn.lock.DatabaseKeys;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.statemachine.mvcc.ChangeRows.ChangeSet;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import dev.mainstay.statemachine.tuning.Thresholds;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Follows the catalog of a slot's database, while its transactions are decoded in commit order.
/// Not thread-safe.
public final class DecodedCatalogs {
    /// These catalogs share most of their parts.
    private static final int RECENT_MAX = Thresholds.of(32, 1);

    public final int database;
    private final CatalogHistory history = new CatalogHistory();
    private final Supplier<CatalogView> newest;
    private final CatalogView ofSession;
    private final Formats formats;
    private final OutputPlugin plugin;

    /// The last catalogs, by the revisions at which they began. The newest is that after the last
    /// transaction that was read. Empty until one is needed.
    private final NavigableMap<Long, DecodedCatalog> recent = new TreeMap<>();

    /// @param newest returns the newest committed catalog of the database
    public DecodedCatalogs(
            int database, Env env, Supplier<CatalogView> newest, OutputPlugin plugin) {
        this.database = database;
        this.newest = newest;
        this.plugin = plugin;
        ofSession = env.catalog();
        formats = env.formats();
    }

    /// Returns whether a stored key is that of a definition in the slot's own database.
    public boolean isOwnDefinition(Key key) {
        return CatalogKeys.isDefinitionIn(database, key)
                && DatabaseKeys.original(database, key) != null;
    }

    /// Returns the catalog before the transaction that is being read.
    public DecodedCatalog before(ReadView view, ChangeSet transaction) {
        if (recent.isEmpty()) {
            var epoch = view.get(CatalogKeys.EPOCH, transaction.revision() - 1);
            remember(
                    epoch == null ? 0 : epoch.modRevision(),
                    load(view, transaction.revision() - 1));
        }
        return recent.lastEntry().getValue();
    }

    /// Returns the catalog of an epoch during the transaction that is being read.
    public DecodedCatalog at(ReadView view, ChangeSet transaction, long epoch) {
        var atCommit = before(view, transaction);
        var known = recent.floorEntry(epoch);
        if (known != null) {
            return known.getValue();
        }
        plugin.forgetTables();
        return atCommit.with(
                ReplacedDefinitions.undo(view, database, transaction.revision() - 1, epoch));
    }

    /// Moves on to the catalog that a transaction has left.
    public DecodedCatalog after(ReadView view, ChangeSet transaction) {
        return remember(transaction.revision(), load(view, transaction.revision()));
    }

    /// Like [#after], from the definitions that the transaction has written.
    public void advance(ChangeSet transaction, Map<Key, byte @Nullable []> writes) {
        if (!recent.isEmpty() && !writes.isEmpty()) {
            remember(transaction.revision(), recent.lastEntry().getValue().with(writes));
        }
    }

    private DecodedCatalog remember(long since, DecodedCatalog catalog) {
        plugin.forgetTables();
        recent.put(since, catalog);
        if (recent.size() > RECENT_MAX) {
            recent.pollFirstEntry();
        }
        return catalog;
    }

    private DecodedCatalog load(ReadView view, long revision) {
        var past = history.at(view, revision, newest.get());
        return new DecodedCatalog(CatalogHistory.withSearchPathOf(ofSession, past), formats);
    }
}
