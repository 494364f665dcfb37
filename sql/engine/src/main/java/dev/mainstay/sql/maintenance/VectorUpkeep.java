package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.ChangedDatabases;
import dev.mainstay.sql.catalog.Extension;
import dev.mainstay.sql.catalog.ExtensionMembers;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.index.OperatorClass;
import dev.mainstay.sql.kind.IndexMethod;
import dev.mainstay.sql.session.Sessions;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.table.scan.VectorGraphFiles;
import dev.mainstay.sql.table.scan.VectorGraphs;
import dev.mainstay.sql.txn.TransactionManager;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps a graph for each vector index of the catalog. It runs on every node, so a follower has the
/// graphs when it becomes the leader. For one thread at a time.
public final class VectorUpkeep {

    private final TransactionManager transactions;
    private final VectorGraphs graphs;
    private final Sessions sessions;
    private final VectorGraphFiles files;

    /// The indexes by database, as of `epoch`.
    private Map<Integer, List<VectorGraphs.Wanted>> indexes = Map.of();

    private long epoch;

    /// @param directory where the graphs are kept across restarts
    /// @param reserveBytes the space that their files leave free on the disk
    public VectorUpkeep(
            TransactionManager transactions,
            VectorGraphs graphs,
            Sessions sessions,
            Path directory,
            long reserveBytes) {
        files = new VectorGraphFiles(directory, reserveBytes);
        this.transactions = transactions;
        this.graphs = graphs;
        this.sessions = sessions;
    }

    /// Works for a moment, and returns whether work is left.
    ///
    /// @param heapBytes the heap that all graphs may take
    /// @param report receives the name of each index whose graph does not fit
    public boolean run(long heapBytes, Consumer<String> report) {
        if (sessions.currentCatalog().epoch() != epoch) {
            readCatalogs();
        }
        return graphs.runUpkeep(heapBytes, files, report);
    }

    private void readCatalogs() {
        var changed = ChangedDatabases.since(epoch, transactions);
        var byDatabase = new HashMap<Integer, List<VectorGraphs.Wanted>>();
        var byStorage = new HashMap<Integer, VectorGraphs.Wanted>();
        for (var database : sessions.currentCatalog().databases()) {
            var known = changed.contains(database.oid()) ? null : indexes.get(database.oid());
            var found = known == null ? find(database.oid()) : known;
            byDatabase.put(database.oid(), found);
            found.forEach(index -> byStorage.put(index.definition().storage(), index));
        }
        graphs.retain(byStorage);
        files.retain(byStorage.values().stream().map(VectorGraphs.Wanted::definition).toList());
        indexes = byDatabase;
        epoch = changed.epoch();
    }

    /// Does not load the catalog of a database that lacks the extension.
    private List<VectorGraphs.Wanted> find(int database) {
        int extension =
                Objects.requireNonNull(ExtensionMembers.find(IndexMethod.HNSW.oid())).extension();
        var found = new ArrayList<VectorGraphs.Wanted>();
        if (transactions.store().record(Extension.storedKey(database, extension)) == null) {
            return found;
        }
        var catalog = sessions.currentCatalog(database);
        if (catalog.database(database) == null) {
            return found;
        }
        for (var table : catalog.relations()) {
            for (var index : table.isPartitioned() ? List.<Index>of() : table.indexes()) {
                if (index.isValid() && IndexMethod.of(index.method()).isForVectors()) {
                    found.add(describe(index, table.oid(), catalog));
                }
            }
        }
        return found;
    }

    private VectorGraphs.Wanted describe(Index index, int table, CatalogView catalog) {
        int database = catalog.currentDatabase().oid();
        var operatorClass = OperatorClass.of(index.parts().getFirst().operatorClass());
        return new VectorGraphs.Wanted(
                index.name() + " of database " + catalog.currentDatabase().name(),
                new VectorGraphs.Definition(
                        index.storage(),
                        operatorClass.name(),
                        option(index, "m", "16"),
                        option(index, "ef_construction", "64")),
                operatorClass.method() == IndexMethod.HNSW ? 0 : option(index, "lists", "100"),
                () -> layout(database, table));
    }

    private @Nullable TableLayout layout(int database, int oid) {
        var catalog = sessions.currentCatalog(database);
        var table = catalog.database(database) == null ? null : catalog.relation(oid);
        return table == null
                ? null
                : new TableLayout(table, type -> Objects.requireNonNull(catalog.type(type)));
    }

    private static int option(Index index, String name, String otherwise) {
        return (int) StorageParameters.integer(name, index.options().getOrDefault(name, otherwise));
    }
}
