package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.analyze.Analyzer;
import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.analyze.PastTables;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.TableStmt.CreateTableAsStmt;
import dev.mainstay.sql.ast.TableStmt.RefreshMatViewStmt;
import dev.mainstay.sql.ast.TableStmt.ViewCheckOption;
import dev.mainstay.sql.ast.TableStmt.ViewStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.Collation;
import dev.mainstay.sql.catalog.CollationCatalog;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.ColumnTypes;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.NameAvailability;
import dev.mainstay.sql.ddl.QueryReferences;
import dev.mainstay.sql.ddl.RelationDraft;
import dev.mainstay.sql.ddl.ScriptMembers;
import dev.mainstay.sql.ddl.StorageParameters;
import dev.mainstay.sql.ddl.StoredSqlWriter;
import dev.mainstay.sql.ddl.TableRebuild;
import dev.mainstay.sql.ddl.dependency.StoredSqlRewrite;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.txn.lock.TableLockMode;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Creates relations from a query: views, materialized views and CREATE TABLE AS.
public final class ViewDdl {

    private final DdlStatement ddl;

    public ViewDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    private Query analyze(
            PreparableStmt statement, boolean isRun, boolean isStored, BoundParameters parameters) {
        var context =
                parameters
                        .declareIn(ddl.analyzer())
                        .withPast(isStored ? PastTables.REFUSED : ddl.context.past());
        var query =
                ddl.locks.analyzeAndLock(
                        context,
                        watched -> {
                            var analyzer =
                                    isRun
                                            ? new Analyzer(watched)
                                            : Analyzer.forDefinitions(watched);
                            var analyzed = analyzer.analyze(statement);
                            // A variable has a collation, which the constant that replaces it
                            // lacks.
                            analyzed.collations = analyzer.collationsOf(analyzed);
                            return analyzed;
                        });
        if (parameters.substitute(query) && isStored) {
            throw SqlErrors.notSupported(
                    "materialized views may not be defined using bound parameters");
        }
        return query;
    }

    public void create(ViewStmt statement) {
        if (statement.query().into() != null) {
            throw SqlErrors.notSupported("views must not contain SELECT INTO");
        }
        var query = analyze(statement.query(), false, true, BoundParameters.NONE);
        checkNoWritingCte(query, "views must not contain");
        var columns = columns(query, statement.aliases(), "view");
        var name = statement.view();
        if (name.relpersistence() != Persistence.TEMPORARY && usesTemporary(query)) {
            ddl.notice("view \"" + name.relname() + "\" will be a temporary view");
            name = name.withPersistence(Persistence.TEMPORARY);
        }
        int namespace = ddl.creationNamespace(name);
        var known = ddl.view().relation(namespace, name.relname());
        if (statement.replace() && known != null) {
            new ScriptMembers(ddl).checkReplace(known);
            replace(known, query, columns, statement);
            return;
        }
        new NameAvailability(ddl).exists(namespace, name.relname(), false);
        var draft = CreateTable.draft(ddl, namespace, name.relname(), RelationKind.VIEW, false);
        draft.columns.addAll(columns);
        define(draft, query);
        options(draft, statement);
        checkOption(draft.options.get("check_option"), query);
        ddl.put(draft.build());
    }

    private static void checkNoWritingCte(Query query, String refusal) {
        if (query.ctes.stream().anyMatch(cte -> cte.query().command != Query.Command.SELECT)) {
            throw SqlErrors.notSupported(refusal + " data-modifying statements in WITH");
        }
    }

    private boolean usesTemporary(Query query) {
        return QueryReferences.of(query, ddl.view()).stream()
                .filter(reference -> reference.catalog() == BuiltInObjects.CLASS_RELATION)
                .map(reference -> ddl.view().relation(reference.object()))
                .anyMatch(relation -> relation != null && relation.session() != 0);
    }

    private static void options(RelationDraft draft, ViewStmt statement) {
        draft.options = StorageParameters.VIEW.read(statement.options());
        if (statement.withCheckOption() != ViewCheckOption.NONE) {
            boolean isLocal = statement.withCheckOption() == ViewCheckOption.LOCAL;
            if (draft.options.put("check_option", isLocal ? "local" : "cascaded") != null) {
                throw StorageParameters.repeated("check_option");
            }
        }
    }

    private static void checkOption(@Nullable String value, Query query) {
        var obstacle = value == null ? null : Analyzer.whyNotUpdatable(query);
        if (obstacle != null) {
            throw SqlErrors.notSupported(
                            "WITH CHECK OPTION is supported only on automatically updatable views")
                    .withHint(obstacle + " are not automatically updatable.");
        }
    }

    private void define(RelationDraft draft, Query query) {
        var names = draft.columns.stream().map(Column::name).toList();
        draft.definition = ddl.deparser().query(query, names);
        draft.refer(0, QueryReferences.of(query, ddl.view()));
    }

    /// Returns the query's result columns, renamed by `names`.
    private List<Column> columns(Query query, List<String> names, String what) {

        var columns = new ArrayList<Column>();
        for (var target : query.targets) {
            if (target.isJunk()) {
                continue;
            }
            int at = columns.size();
            var name = at < names.size() ? names.get(at) : target.name();
            if (columns.stream().anyMatch(column -> column.name().equals(name))) {
                throw ObjectErrors.repeatedColumn(name);
            }
            var expression = target.expression();
            int type = expression.type() == Oids.UNKNOWN ? Oids.TEXT : expression.type();
            var column =
                    Column.of(at + 1, name, type)
                            .withTypmod(expression.typmod())
                            .withCollation(query.collations.get(at));
            if (column.collation() == 0 && CollationCatalog.of(ddl.view()).ofType(type) != 0) {
                throw Collator.indeterminate(
                        what.equals("view")
                                ? "could not determine which collation to use for view column \"%s\""
                                        .formatted(name)
                                : "no collation was derived for column \"%s\" with collatable type %s"
                                        .formatted(name, new StoredSqlWriter(ddl).typeName(type)));
            }
            new ColumnTypes(ddl, 0).check(name, type);
            columns.add(column);
        }
        if (names.size() > columns.size()) {
            throw SqlErrors.syntax(
                    what.equals("view")
                            ? "CREATE VIEW specifies more column names than columns"
                            : "too many column names were specified");
        }
        return columns;
    }

    private void replace(Relation known, Query query, List<Column> columns, ViewStmt statement) {
        if (known.kind() != RelationKind.VIEW) {
            throw ObjectErrors.wrongKind(known.name(), "a view");
        }
        ddl.permissions().checkOwner(new DdlStatement.Resolved(known, null));
        ddl.lock(known, TableLockMode.ACCESS_EXCLUSIVE);
        var draft = new RelationDraft(known);
        if (columns.size() < draft.columns.size()) {
            throw SqlErrors.invalidTable("cannot drop columns from view");
        }
        for (int i = 0; i < columns.size(); i++) {
            var column = columns.get(i);
            if (i < draft.columns.size()) {
                checkSame(draft.columns.get(i), column);
            } else {
                draft.columns.add(column);
            }
        }
        define(draft, query);
        options(draft, statement);
        checkOption(draft.options.get("check_option"), query);
        boolean hasNewColumns = columns.size() > known.columns().size();
        var users = hasNewColumns ? StoredSqlRewrite.ofViews(ddl, known.oid()) : null;
        ddl.put(draft.build());
        if (users != null) {
            users.finish();
        }
    }

    private void checkSame(Column old, Column now) {
        if (!old.name().equals(now.name())) {
            throw SqlErrors.invalidTable(
                            "cannot change name of view column \"%s\" to \"%s\""
                                    .formatted(old.name(), now.name()))
                    .withHint(
                            "Use ALTER VIEW ... RENAME COLUMN ... to change name of view column"
                                    + " instead.");
        }
        if (old.type() == now.type()
                && old.collation() != now.collation()
                && (Collation.isNew(old.collation()) || Collation.isNew(now.collation()))) {
            var collations = CollationCatalog.of(ddl.view());
            throw SqlErrors.invalidTable(
                    "cannot change collation of view column \"%s\" from \"%s\" to \"%s\""
                            .formatted(
                                    old.name(),
                                    collations.get(old.collation()).name(),
                                    collations.get(now.collation()).name()));
        }
        if (old.type() != now.type() || old.typmod() != now.typmod()) {
            throw SqlErrors.invalidTable(
                    "cannot change data type of view column \"%s\" from %s to %s"
                            .formatted(
                                    old.name(),
                                    typeName(old.type(), old.typmod()),
                                    typeName(now.type(), now.typmod())));
        }
    }

    private String typeName(int oid, int typmod) {
        var type = ddl.view().type(oid);
        return type == null ? "???" : TypeNames.format(type, typmod);
    }

    /// Runs CREATE TABLE AS, SELECT INTO or CREATE MATERIALIZED VIEW. Returns the number of rows,
    /// or -1 if the query was not run.
    public long create(CreateTableAsStmt statement, BoundParameters parameters) {
        if (!(statement.query() instanceof PreparableStmt.SelectStmt select)) {
            throw SqlErrors.wrongObjectType("prepared statement is not a SELECT");
        }
        var query =
                analyze(
                        select,
                        !statement.into().skipData(),
                        statement.objtype() == ObjectType.MATVIEW,
                        parameters);
        var into = statement.into();
        var name = into.rel();
        int namespace = ddl.creationNamespace(name);
        if (new NameAvailability(ddl).exists(namespace, name.relname(), statement.ifNotExists())) {
            return -1;
        }
        if (statement.objtype() == ObjectType.MATVIEW) {
            checkNoWritingCte(query, "materialized views must not use");
        }
        if (!into.skipData()) {
            ddl.permissions().check(query);
        }
        boolean isView = statement.objtype() == ObjectType.MATVIEW;
        if (isView && usesTemporary(query)) {
            throw SqlErrors.notSupported(
                    "materialized views must not use temporary tables or views");
        }
        RelationKind kind = isView ? RelationKind.MATERIALIZED_VIEW : RelationKind.TABLE;
        var draft =
                CreateTable.draft(
                        ddl,
                        namespace,
                        name.relname(),
                        kind,
                        name.relpersistence() == Persistence.UNLOGGED);
        draft.columns.addAll(columns(query, into.colNames(), "table"));
        draft.options = StorageParameters.TABLE.read(into.options());
        new OnCommitActions(ddl).remember(draft, into.onCommit());
        if (isView) {
            define(draft, query);
            draft.isPopulated = !into.skipData();
        }
        var table = draft.build();
        ddl.put(table);

        if (into.skipData()) {
            return -1;
        }
        if (!isView) {
            return ddl.rewrite().fill(ddl.rewriteContext(), table, query);
        }
        // The first rows of a materialized view are computed as those of a later REFRESH.
        var rows = new long[1];
        ddl.identity()
                .runRestricted(
                        table.owner(),
                        () -> rows[0] = ddl.rewrite().fill(ddl.rewriteContext(), table, query));
        return rows[0];
    }

    public void refresh(RefreshMatViewStmt statement) {
        var found = ddl.get(statement.relation());
        if (found.kind() != RelationKind.MATERIALIZED_VIEW) {
            throw ObjectErrors.wrongKind(found.name(), "a materialized view");
        }
        var view = found.relation();
        if (!ddl.permissions().privileges().mayMaintain(view)) {
            ddl.permissions().checkOwner(found);
            throw SqlErrors.denied("permission denied for materialized view " + view.name());
        }
        if (statement.concurrent() && statement.skipData()) {
            throw SqlErrors.syntax(
                    "REFRESH options CONCURRENTLY and WITH NO DATA cannot be used together");
        }
        ddl.lock(
                view,
                statement.concurrent() ? TableLockMode.EXCLUSIVE : TableLockMode.ACCESS_EXCLUSIVE);
        ddl.checkNotWritten(view, "REFRESH MATERIALIZED VIEW");
        if (statement.concurrent()) {
            refreshConcurrently(view);
            return;
        }
        var draft = new RelationDraft(view);
        draft.isPopulated = !statement.skipData();
        var fresh = new TableRebuild(ddl).empty(view, draft);
        if (!statement.skipData()) {
            var query = new Analyzer(ddl.analyzer()).readView(view);
            ddl.permissions().check(query, view.owner());
            ddl.identity()
                    .runRestricted(
                            view.owner(),
                            () -> ddl.rewrite().fill(ddl.rewriteContext(), fresh, query));
        }
    }

    private void refreshConcurrently(Relation view) {
        if (!view.isPopulated()) {
            throw SqlErrors.notSupported(
                    "CONCURRENTLY cannot be used when the materialized view is not populated");
        }
        boolean hasKey =
                view.indexes().stream()
                        .anyMatch(index ->
                                index.isUnique()
                                        && index.isValid()
                                        && index.predicate() == null
                                        && index.parts().stream()
                                                .allMatch(part -> part.column() != 0));
        if (!hasKey) {
            var schema = Objects.requireNonNull(ddl.view().namespace(view.namespace()));
            throw SqlErrors.wrongState(
                            "cannot refresh materialized view \"%s.%s\" concurrently"
                                    .formatted(schema.name(), view.name()))
                    .withHint(
                            "Create a unique index with no WHERE clause on one or more columns of"
                                    + " the materialized view.");
        }
        var query = new Analyzer(ddl.analyzer()).readView(view);
        ddl.permissions().check(query, view.owner());
        ddl.identity()
                .runRestricted(
                        view.owner(),
                        () -> ddl.rewrite().refresh(ddl.rewriteContext(), view, query));
    }
}
