package dev.mainstay.sql.ddl.database;

import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CtypeMark;
import dev.mainstay.sql.catalog.KeyVersions;
import dev.mainstay.sql.catalog.PgDatabase;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.catalog.StoredStatistics;
import dev.mainstay.sql.catalog.TableStatistics;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.largeobject.LargeObjectWriter;
import dev.mainstay.sql.table.rewrite.TableRewrite;
import dev.mainstay.sql.txn.Transaction;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Fills a new database from one snapshot of its template. The objects keep their oids, so stored
/// SQL and values such as enums stay valid. Only the storage numbers are new.
final class DatabaseCopy {

    private final DdlStatement ddl;
    private final Transaction reader;
    private final CatalogSnapshot template;

    /// The new storage number for each of the template's.
    private final Map<Integer, Integer> storages = new HashMap<>(Map.of(0, 0));

    private DatabaseCopy(DdlStatement ddl, Transaction reader) {
        this.ddl = ddl;
        this.reader = reader;
        template = ddl.context.catalog().ofReader(reader);
    }

    /// Copies the newest state. The statement's own snapshot may be older than the commits of the
    /// sessions that it has waited for.
    static void run(DdlStatement ddl, PgDatabase template, PgDatabase database) {
        int target = database.oid();
        try (var internal = ddl.context.transactions().beginInternal(template.oid(), 0)) {
            var reader = internal.transaction();
            reader.beginStatement(true);
            var copy = new DatabaseCopy(ddl, reader);
            if (!KeyVersions.outdated(copy.template).isEmpty()) {
                throw new SqlException(
                                SqlState.OBJECT_IN_USE,
                                "indexes of the source database are being upgraded")
                        .withHint("Try again when the leader has rebuilt them.");
            }
            copy.chooseCtype(template, database);
            // One object at a time, since the statistics of all tables need not fit into memory.
            var objects = copy.template.ownObjects();
            ddl.editor.fill(target, () -> objects.stream().map(copy::of).iterator());
            LargeObjectWriter.copyAll(reader, ddl.context.transaction(), target);
        }
    }

    /// Lets the new database obey LC_CTYPE, unless it gets objects that were computed otherwise.
    private void chooseCtype(PgDatabase source, PgDatabase database) {
        boolean isEmpty = template.isEmptyDatabase();
        if (!isEmpty) {
            DatabaseOptions.checkCtype(database.ctype(), source.ctypeInUse(template));
        }
        if (isEmpty || template.obeysCtype(source.oid())) {
            ddl.put(new CtypeMark(database.oid()));
        }
    }

    private CatalogObject of(CatalogObject object) {
        return switch (object) {
            case Relation relation when relation.storage() != 0 -> withRows(relation);
            case TableStatistics summary ->
                    Objects.requireNonNull(StoredStatistics.read(summary, template, reader))
                            .after(null, storage(summary.storage()), false);
            default -> object;
        };
    }

    private Relation withRows(Relation relation) {
        var draft = new RelationDraft(relation);
        draft.storage = storage(relation.storage());
        draft.indexes.replaceAll(index -> index.withStorage(storage(index.storage())));
        var copy = draft.build();
        var env = ddl.context.env();
        if (relation.sequence() != null) {
            env.engine().sequences().copy(relation, copy);
        } else {
            var source = new TableRewrite.Context(reader, template, env);
            ddl.rewrite().copy(source, relation, ddl.context.transaction(), copy);
        }
        return copy;
    }

    private int storage(int old) {
        return storages.computeIfAbsent(old, _ -> ddl.newOid());
    }
}
