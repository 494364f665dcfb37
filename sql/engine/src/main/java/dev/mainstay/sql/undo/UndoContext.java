package dev.mainstay.sql.undo;

import static java.util.Objects.requireNonNull;

import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.NameFunctions;
import dev.mainstay.sql.function.Statements;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.PointInTime;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.type.IdentifierQuoting;
import dev.mainstay.support.LsnText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a running undo procedure has of its session: the catalogs of today and of the past, and a
/// way to run SQL. The catalogs have no search path, so all SQL made from them is qualified.
record UndoContext(Env env, StoredTables tables, Statements statements) {

    /// A past state of the database.
    record Past(CatalogView catalog, long lsn) {

        /// Returns the item of a FROM clause that reads a table in this state.
        String rowsOf(Relation table) {
            return "%s FOR SYSTEM_TIME AS OF '%s'".formatted(name(catalog, table), LsnText.of(lsn));
        }
    }

    Transaction transaction() {
        return env.session().current().transaction();
    }

    /// Returns the catalog with the procedure's changes so far.
    CatalogView today() {
        return withoutPath(env.catalog());
    }

    Past at(PointInTime point) {
        return at(PastState.revisionAt(point, transaction().store(), transaction().databaseOid()));
    }

    Past at(long revision) {
        try (var state = PastState.open(transaction(), revision)) {
            var catalog = PastCatalog.of(state, env.catalog(), tables.pastCatalogs());
            return new Past(withoutPath(catalog), state.view().history().lsnOf(revision));
        }
    }

    /// Returns a past catalog with the owners and privileges of its own time, and not today's.
    CatalogView withOwnPrivileges(CatalogView past) {
        try (var state = PastState.open(transaction(), past.pastRevision())) {
            return tables.pastCatalogs()
                    .at(state.view(), state.revision(), PastCatalog.present(past));
        }
    }

    private static CatalogView withoutPath(CatalogView catalog) {
        return ((CatalogSnapshot) catalog).withSearchPath(List.of(BuiltInObjects.PG_CATALOG), 0);
    }

    /// Returns a catalog that only serves to name the objects of a past one. An object that still
    /// exists has today's name. A dropped relation has its past name, which its successor gets.
    CatalogView namesFor(CatalogView past) {
        var today = today();
        var objects = new ArrayList<>(today.objects());
        for (var object : past.objects()) {
            if (today.object(object.key()) == null) {
                objects.add(object instanceof Relation old ? inTodaysSchema(old, past) : object);
            }
        }
        return withoutPath(CatalogSnapshot.of(objects, today.epoch()));
    }

    private Relation inTodaysSchema(Relation old, CatalogView past) {
        var then = past.namespace(old.namespace());
        var schema = then == null ? null : env.catalog().namespace(then.name());
        return schema == null ? old : old.withNamespace(schema.oid());
    }

    /// @param from the FROM clause without its keyword
    boolean hasRows(String from) {
        boolean[] found = {false};
        statements.run("SELECT FROM " + from + " LIMIT 1", _ -> found[0] = true);
        return found[0];
    }

    void warn(SqlException warning) {
        env.sendNotice(new Notice(Notice.Severity.WARNING, warning));
    }

    /// Runs work that finds its catalog in the session, such as the deparser's, under another one.
    <T> T under(CatalogView catalog, Supplier<T> work) {
        var outer = env.catalog();
        env.overrideCatalog(catalog);
        try {
            return work.get();
        } finally {
            env.overrideCatalog(outer);
        }
    }

    /// Returns today's catalog if it has a relation, so that a rename is followed. Otherwise only
    /// its past name can find a successor.
    CatalogView catalogWith(int relation, CatalogView past) {
        return env.catalog().relation(relation) == null ? past : today();
    }

    String typeName(CatalogView catalog, int type, int typmod) {
        return under(catalog, () -> NameFunctions.formatType(env, type, typmod));
    }

    void checkOwner(Relation table) {
        var identity = env.session().identity();
        if (!identity.isSuperuser() && !identity.isMemberOf(table.owner())) {
            throw SqlErrors.denied("must be owner of table " + table.name());
        }
    }

    /// Returns a relation as another catalog has it. A relation that is missing there is the same
    /// as its namesake, if that one is missing here: one was dropped, and the other made for it.
    static @Nullable Relation counterpart(Relation relation, CatalogView own, CatalogView other) {
        var same = other.relation(relation.oid());
        if (same != null) {
            return same;
        }
        var namesake = namesake(relation, own, other);
        return namesake != null && own.relation(namesake.oid()) == null ? namesake : null;
    }

    /// Returns the relation that has the same qualified name in another catalog.
    static @Nullable Relation namesake(Relation relation, CatalogView own, CatalogView other) {
        var schema = other.namespace(requireNonNull(own.namespace(relation.namespace())).name());
        return schema == null ? null : other.relation(schema.oid(), relation.name());
    }

    static List<Relation> withPartitions(CatalogView catalog, Relation table) {
        return table.isPartitioned()
                ? InheritanceTree.withDescendants(catalog, table)
                : List.of(table);
    }

    static List<Column> columns(Relation relation) {
        return relation.columns().stream().filter(column -> !column.isDropped()).toList();
    }

    static String name(CatalogView catalog, Relation relation) {
        return name(catalog, relation.namespace(), relation.name());
    }

    static String name(CatalogView catalog, int namespace, String name) {
        return IdentifierQuoting.quote(requireNonNull(catalog.namespace(namespace)).name(), name);
    }
}
