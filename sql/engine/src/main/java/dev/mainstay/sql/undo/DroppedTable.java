package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.txn.PointInTime;
import dev.mainstay.sql.undo.UndoContext.Past;
import dev.mainstay.statemachine.mvcc.HistoryHorizon;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.ReadView;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A dropped table, in the state before the transaction that has dropped it.
record DroppedTable(Relation table, Past past) {

    /// Finds the table that had a name at a point, or without one the last table of that name.
    static DroppedTable find(UndoContext context, RangeVar name, @Nullable PointInTime point) {
        var today = context.env().catalog();
        var schema = QualifiedName.of(name, today).schema();
        var schemas =
                schema != null
                        ? List.of(schema)
                        : today.searchPath().stream()
                                .flatMap(oid -> Stream.ofNullable(today.namespace(oid)))
                                .map(CatalogView.Namespace::name)
                                .toList();
        try (var view = context.transaction().store().open()) {
            var seen = point != null ? context.at(point) : lastSeen(context, view, schemas, name);
            var table = seen == null ? null : lookUp(seen.catalog(), schemas, name);
            if (table == null) {
                throw SqlErrors.undefinedTable(
                                "the history has no table \"%s\"%s"
                                        .formatted(
                                                name.text(), point == null ? "" : " at that time"))
                        .withHint(
                                "If its schema was dropped too, create the schema, and pass a time"
                                        + " before the DROP.");
            }
            if (!table.kind().isTable()
                    || table.session() != 0
                    || !CatalogKeys.isUserDefined(table.oid())) {
                throw ObjectErrors.wrongKind(name.relname(), "a permanent table");
            }
            checkDropped(context, view, table);
            return last(context, view, table);
        }
    }

    /// Returns the last committed state of a table that no longer exists for this transaction.
    static DroppedTable last(UndoContext context, ReadView view, Relation table) {
        var key = context.transaction().descriptorKey(table.oid());
        var past =
                context.at(
                        view.record(key) != null
                                ? view.position().revision()
                                : view.history().deletionOf(Key.wrap(key)) - 1);
        return new DroppedTable(requireNonNull(past.catalog().relation(table.oid())), past);
    }

    private static @Nullable Past lastSeen(
            UndoContext context, ReadView view, List<String> schemas, RangeVar name) {
        var newest = context.at(view.position().revision());
        if (lookUp(newest.catalog(), schemas, name) != null) {
            return newest;
        }
        long revision =
                schemas.stream()
                        .mapToLong(
                                schema -> lastRevisionWith(context, view, schema, name.relname()))
                        .max()
                        .orElse(0);
        if (revision == 0) {
            return null;
        }
        int database = context.transaction().databaseOid();
        if (revision < HistoryHorizon.of(view, database)) {
            throw PointInTime.beforeHistory(
                    "bring back table \"" + name.text() + "\"", view, database);
        }
        return context.at(revision);
    }

    private static long lastRevisionWith(
            UndoContext context, ReadView view, String schema, String name) {
        var today = context.today();
        var found = today.namespace(schema);
        return found == null
                ? 0
                : PastCatalog.lastRevisionWith(view, today.databaseOid(), found.oid(), name);
    }

    private static @Nullable Relation lookUp(
            CatalogView catalog, List<String> schemas, RangeVar name) {
        return schemas.stream()
                .flatMap(schema -> Stream.ofNullable(catalog.namespace(schema)))
                .flatMap(
                        schema -> Stream.ofNullable(catalog.relation(schema.oid(), name.relname())))
                .findFirst()
                .orElse(null);
    }

    private static void checkDropped(UndoContext context, ReadView view, Relation table) {
        var existing = context.today().relation(table.oid());
        if (existing != null) {
            throw SqlErrors.wrongState("table \"" + table.name() + "\" has not been dropped")
                    .withDetail("It exists as " + UndoContext.name(context.today(), existing) + ".")
                    .withHint(
                            "For an earlier table of that name, pass a time at which it existed.");
        }
        var key = context.transaction().descriptorKey(table.oid());
        if (view.record(key) != null) {
            throw SqlErrors.wrongState(
                            "table \"" + table.name() + "\" was dropped by this transaction")
                    .withHint("Roll the transaction back.");
        }
    }

    /// Returns the table and its partitions or inheritance children.
    List<DroppedTable> withDescendants() {
        return InheritanceTree.withAllDescendants(past.catalog(), table).stream()
                .map(one -> new DroppedTable(one, past))
                .toList();
    }

    String name() {
        return UndoContext.name(past.catalog(), table);
    }

    /// Returns the table that has the name today.
    Relation successor(UndoContext context) {
        return requireNonNull(UndoContext.counterpart(table, past.catalog(), context.today()));
    }

    /// Returns the last revision that had the table.
    long revision() {
        return past.catalog().pastRevision();
    }
}
