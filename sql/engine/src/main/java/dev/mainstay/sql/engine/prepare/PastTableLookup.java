package dev.mainstay.sql.engine.prepare;

import dev.mainstay.sql.access.AccessControl;
import dev.mainstay.sql.analyze.PastTables;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.PastCatalog;
import dev.mainstay.sql.catalog.PastTable;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.execute.Evaluator;
import dev.mainstay.sql.execute.Execution;
import dev.mainstay.sql.execute.StatementMemory;
import dev.mainstay.sql.execute.expression.Evaluators;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.session.Engine.StatementContext;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.setting.NameList;
import dev.mainstay.sql.table.StoredTables;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.txn.PastState;
import dev.mainstay.sql.txn.PointInTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Evaluates the points of one statement's FOR SYSTEM_TIME clauses, and finds their tables in the
/// catalogs of those points. The point decides a table's columns, so such a statement is analyzed
/// again for each run.
public final class PastTableLookup implements PastTables {

    private static final long MEMORY = 1 << 20;

    private final StatementContext work;
    private final StoredTables tables;
    private final @Nullable Object @Nullable [] arguments;
    private boolean isUsed;

    /// @param arguments null while the statement is only described
    public PastTableLookup(
            StatementContext work, StoredTables tables, @Nullable Object @Nullable [] arguments) {
        this.work = work;
        this.tables = tables;
        this.arguments = arguments;
    }

    /// Returns whether the statement has a FOR SYSTEM_TIME clause.
    boolean isUsed() {
        return isUsed;
    }

    @Override
    public @Nullable PastTable find(RangeVar name, Expr point) {
        isUsed = true;
        var current = work.env().catalog();
        var schema = QualifiedName.of(name, current).schema();
        var present = lookUp(schema, name.relname(), current, current.searchPath());
        if (present != null && present.session() != 0) {
            throw SqlException.unsupported("FOR SYSTEM_TIME on a temporary table");
        }
        if (arguments != null || !ExprTree.contains(point, Expr.Param.class::isInstance)) {
            return find(
                    schema,
                    name,
                    PastState.revisionAt(
                            evaluate(point), work.transaction().store(), current.databaseOid()));
        }
        long last = present == null ? lastRevisionWith(schema, name.relname()) : 0;
        return last == 0 ? null : find(schema, name, last);
    }

    private PointInTime evaluate(Expr point) {
        var env = work.env();
        if (ExprTree.contains(point, this::isVolatileRoutine)) {
            throw SqlException.unsupported("a volatile user-defined function in FOR SYSTEM_TIME");
        }
        var memory = new StatementMemory(MEMORY, StatementMemory.USUAL_CEILING);
        var values = arguments == null ? new @Nullable Object[0] : arguments;
        try (var execution = new Execution(env, work.transaction(), tables, values, memory)) {
            var value =
                    Evaluators.compile(point, execution).value(Evaluator.NO_ROW, Evaluator.NO_ROW);
            if (value == null) {
                throw SqlErrors.nullNotAllowed("argument of AS OF must not be null");
            }
            return value instanceof String text
                    ? AsOfSetting.parse(text, env.formats())
                    : AsOfSetting.of(point.type(), (Long) value);
        }
    }

    private boolean isVolatileRoutine(Expr part) {
        var routine = work.env().catalog().routine(ExprTree.function(part));
        return routine != null && routine.volatility() == Volatility.VOLATILE;
    }

    private PastTable find(@Nullable String schema, RangeVar name, long revision) {
        var current = work.env().catalog();
        try (var state = PastState.open(work.transaction(), revision)) {
            var then = PastCatalog.of(state, current, tables.pastCatalogs());
            var table = lookUp(schema, name.relname(), then, searchPath(then));
            if (table == null) {
                throw SqlErrors.undefinedTable(
                                "relation \"" + name.text() + "\" did not exist at that time")
                        .withHint("Use the name that the table had then.");
            }
            if ((table.storage() == 0 && !table.isPartitioned())
                    || table.sequence() != null
                    || table.session() != 0) {
                throw SqlException.unsupported("FOR SYSTEM_TIME on \"" + table.name() + "\"")
                        .withHint(
                                "The clause reads permanent tables and materialized views. SET"
                                        + " ha.as_of also reads views, sequences and catalogs.");
            }
            return PastTable.of(
                    table,
                    then,
                    current,
                    index ->
                            index.holdsRows()
                                    || !state.isPurged(TableLayout.prefix(index.storage())));
        }
    }

    private @Nullable Relation lookUp(
            @Nullable String schema, String name, CatalogView catalog, List<Integer> path) {
        for (int namespace : namespaces(schema, catalog, path)) {
            var found = catalog.relation(namespace, name);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private List<Integer> namespaces(
            @Nullable String schema, CatalogView catalog, List<Integer> path) {
        if (schema == null) {
            return path;
        }
        var namespace = catalog.namespace(schema);
        if (namespace != null && !path.contains(namespace.oid())) {
            // Without a search path, `checkSchema` lets no schema pass unchecked.
            AccessControl.checkSchema(
                    work.env(),
                    ((CatalogSnapshot) catalog).withSearchPath(List.of(), 0),
                    namespace.oid());
        }
        return namespace == null ? List.of() : List.of(namespace.oid());
    }

    /// Resolves `search_path` in a past catalog, since its schemas may have been dropped or
    /// replaced.
    private List<Integer> searchPath(CatalogView then) {
        int role = work.env().session().identity().currentRole();
        var user = then.role(role);
        var names = NameList.parse(work.settings().get("search_path"));
        var path = new ArrayList<>(List.of(BuiltInObjects.PG_CATALOG));
        for (var name : names == null ? List.<String>of() : names) {
            var schema = then.namespace(name.equals("$user") && user != null ? user.name() : name);
            if (schema != null && AccessControl.mayUse(then, role, schema)) {
                path.add(schema.oid());
            }
        }
        return path;
    }

    /// Returns the last revision at which a dropped table had this name, or 0.
    private long lastRevisionWith(@Nullable String schema, String name) {
        var current = work.env().catalog();
        try (var view = work.transaction().store().open()) {
            return namespaces(schema, current, current.searchPath()).stream()
                    .mapToLong(namespace ->
                            PastCatalog.lastRevisionWith(
                                    view, current.databaseOid(), namespace, name))
                    .max()
                    .orElse(0);
        }
    }
}
