package dev.mainstay.sql.formats;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.MemoryServer;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogEditor;
import dev.mainstay.sql.catalog.CatalogObject;
import dev.mainstay.sql.catalog.CatalogStore;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.SessionCatalog;
import dev.mainstay.sql.change.SlotStore;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.row.LargeValueSink;
import dev.mainstay.sql.service.ReplicationSlots;
import dev.mainstay.sql.table.layout.EntryRecords;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.TransactionManager;
import dev.mainstay.statemachine.mvcc.VersionRecords;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/// Rewrites what a [MemoryServer] has stored into the forms that earlier releases wrote. The
/// server's tests of formats open the real data of those releases.
public final class OldData {

    private final TransactionManager transactions;

    public OldData(MemoryServer server) {
        transactions = server.sessions().transactions();
    }

    private void edit(BiConsumer<CatalogEditor, Transaction> work) {
        var session = new SessionCatalog(new CatalogStore());
        try (var internal = transactions.beginInternal()) {
            var transaction = internal.transaction();
            var catalog = session.snapshot(transaction);
            work.accept(
                    new CatalogEditor(transactions, transaction, session, catalog), transaction);
            internal.commit();
        }
    }

    void put(CatalogObject object) {
        edit((editor, _) -> editor.put(object));
    }

    /// Deletes all catalog objects of a kind that an earlier release lacks.
    public void dropAll(Class<? extends CatalogObject> kind) {
        edit((editor, _) ->
                editor.original().objects().stream()
                        .filter(kind::isInstance)
                        .forEach(editor::drop));
    }

    /// Changes the descriptors of all indexes, and leaves their entries as they are.
    public void changeIndexes(UnaryOperator<Index> change) {
        edit((editor, _) -> {
            for (var table : editor.original().relations()) {
                var draft = new RelationDraft(table);
                draft.indexes.replaceAll(change);
                if (!draft.indexes.equals(table.indexes())) {
                    editor.put(draft.build());
                }
            }
        });
    }

    /// Changes the descriptors of the columns with this name, and checks nothing that uses them.
    void changeColumns(String name, UnaryOperator<Column> change) {
        edit((editor, _) -> {
            for (var table : editor.original().relations()) {
                var column = table.column(name);
                if (column != null) {
                    var draft = new RelationDraft(table);
                    draft.change(column, change);
                    editor.put(draft.build());
                }
            }
        });
    }

    /// Marks all indexes as release 0.4 does after a failed rebuild for a replaced function.
    public void invalidateIndexes() {
        changeIndexes(index -> index.withIsValid(false).withAwaitsReindex(true));
    }

    /// Deletes the entry records of all indexes, which release 0.3 lacks.
    public void dropEntryRecords() {
        edit((editor, transaction) ->
                editor.original().relations().stream()
                        .flatMap(table -> table.indexes().stream())
                        .filter(Index::hasRecords)
                        .forEach(index ->
                                scan(
                                        EntryRecords.endOfEntries(index),
                                        index.storage(),
                                        (key, _) -> transaction.delete(key))));
        changeIndexes(index -> index.withHasRecords(false));
    }

    /// Visits the stored records from a key to the end of its storage.
    private void scan(byte[] from, int storage, BiConsumer<byte[], byte[]> visitor) {
        try (var view = transactions.store().open();
                var records = view.records(from, TableLayout.prefix(storage + 1), false)) {
            while (records.next()) {
                visitor.accept(records.key(), records.value());
            }
        }
    }

    /// Stores the jsonb values of a table as text, as release 0.3 does.
    void storeJsonbAsText(String name) {
        edit((editor, transaction) -> {
            var catalog = editor.original();
            var table =
                    catalog.relations().stream()
                            .filter(one -> one.name().equals(name))
                            .findAny()
                            .orElseThrow();
            var layout = new TableLayout(table, oid -> requireNonNull(catalog.type(oid)));
            scan(
                    TableLayout.prefix(table.storage()),
                    table.storage(),
                    (key, value) -> {
                        var row = layout.decode(key, value, VersionRecords.SQL_HEADER, transaction);
                        transaction.put(
                                key,
                                layout.codec()
                                        .encode(
                                                LargeValue.resolve(row, _ -> true),
                                                LargeValueSink.INLINE));
                    });
        });
    }

    /// Creates a logical slot as release 0.3 does: without change logs, and without a wait for the
    /// open writers.
    public void createSlot(String name, String plugin) {
        try (var view = transactions.store().open()) {
            var _ =
                    new SlotStore(transactions)
                            .create(
                                    new ReplicationSlots.Definition(
                                            name,
                                            plugin,
                                            BuiltInObjects.FIRST_DATABASE,
                                            false,
                                            false,
                                            false),
                                    view.position(),
                                    10);
        }
    }
}
