package dev.mainstay.sql.maintenance;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.DefElem;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.ReindexObjectType;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.dispatch.ConcurrentIndexes;
import dev.mainstay.sql.ddl.dispatch.DdlExecutor;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.ObjectErrors;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.service.Phases;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.LockWait;
import dev.mainstay.sql.type.BooleanOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Executes REINDEX and CLUSTER: finds the tables, and checks that the user may maintain them. As
/// in PostgreSQL, a statement that may concern several tables gives each a transaction of its own.
public final class ReindexAndCluster {

    private static final Phases IN_PLACE = Runnable::run;

    private final Env env;
    private final CatalogView catalog;
    private final Transaction transaction;
    private final @Nullable RolePrivileges privileges;

    public ReindexAndCluster(Env env, Transaction transaction) {
        this.env = env;
        this.transaction = transaction;
        this.catalog = env.catalog();
        var role = catalog.role(env.session().identity().currentRole());
        this.privileges = role == null ? null : new RolePrivileges(catalog, role);
    }

    boolean owns(int owner) {
        return privileges != null && privileges.hasPrivilegesOf(owner);
    }

    boolean mayMaintain(Relation table) {
        return privileges != null && privileges.mayMaintain(table);
    }

    /// Locks tables and returns those that could be locked. A single table stays locked until the
    /// transaction ends. Several tables are only waited for in turn, since PostgreSQL gives each a
    /// transaction of its own.
    List<Relation> lock(Collection<Relation> tables, int mode, LockWait wait) {
        var locked = new ArrayList<Relation>();
        for (var table : tables.stream().sorted(Comparator.comparingInt(Relation::oid)).toList()) {
            int mark = transaction.savepoints().mark();
            if (transaction.tables().lock(table.oid(), mode, wait)) {
                locked.add(table);
            }
            if (tables.size() > 1) {
                transaction.savepoints().rollbackTo(mark);
            }
            transaction.savepoints().release(mark);
        }
        return locked;
    }

    /// Returns the user tables that have indexes, without the temporary ones of other sessions.
    ///
    /// @param schema 0 for all schemas
    private List<Relation> indexed(int schema) {
        return catalog.relations().stream()
                .filter(table -> !isBuiltIn(table))
                .filter(table ->
                        (table.session() == 0 || catalog.searchPath().contains(table.namespace()))
                                && !table.indexes().isEmpty()
                                && !table.isPartitioned())
                .filter(table -> schema == 0 || table.namespace() == schema)
                .toList();
    }

    /// @param ddl returns the inputs of the running transaction
    public void reindex(
            SessionStmt.ReindexStmt statement, Phases phases, Supplier<DdlContext> ddl) {
        checkOptions(
                "REINDEX", statement.params(), List.of("concurrently", "tablespace", "verbose"));
        var relation = statement.relation();
        var named =
                relation == null
                        ? null
                        : check(relation, statement.kind() == ReindexObjectType.INDEX);
        if (named != null) {
            checkIsTable(named);
        }
        boolean isSingle = named != null && !named.isPartitioned();
        var each = isSingle ? IN_PLACE : ownTransactions("REINDEX " + statement.kind(), phases);
        boolean isConcurrent = statement.isConcurrent();
        boolean isSystem = statement.kind() == ReindexObjectType.SYSTEM;
        if (isConcurrent && (isSystem || (named != null && isBuiltIn(named)))) {
            throw SqlErrors.notSupported("cannot reindex system catalogs concurrently");
        }
        if (isSingle && named != null && named.indexes().isEmpty() && !isBuiltIn(named)) {
            var what = isConcurrent ? "that can be reindexed concurrently" : "to reindex";
            env.sendNotice(
                    Notice.notice("table \"%s\" has no indexes %s".formatted(named.name(), what)));
        }
        for (var table : tables(statement)) {
            var index = index(statement, table);
            if (isBuiltIn(table)) {
                continue;
            } else if (isConcurrent) {
                new ConcurrentIndexes(phases, ddl).reindex(table.oid(), index);
            } else {
                each.run(() -> DdlExecutor.reindex(table.oid(), index, ddl.get()));
            }
            for (var done : table.indexes()) {
                if (statement.isOn("verbose") && (index == null || index.equals(done.name()))) {
                    var message = "index \"" + done.name() + "\" was reindexed";
                    env.sendNotice(
                            new Notice(
                                    Notice.Severity.INFO,
                                    new SqlException(SqlState.SUCCESSFUL_COMPLETION, message)));
                }
            }
        }
    }

    private static boolean isBuiltIn(Relation table) {
        return CatalogKeys.isBuiltIn(table.oid());
    }

    private Phases ownTransactions(String command, Phases phases) {
        env.session().backend().checkOutsideBlock(command);
        return phases;
    }

    private static void checkIsTable(Relation named) {
        if (!named.kind().isTable() && named.kind() != RelationKind.MATERIALIZED_VIEW) {
            throw ObjectErrors.wrongKind(named.name(), "a table or materialized view");
        }
    }

    private static void checkOptions(String command, List<DefElem> options, List<String> known) {
        for (var option : options) {
            if (!known.contains(option.defname())) {
                throw SqlErrors.syntax(
                        "unrecognized %s option \"%s\"".formatted(command, option.defname()));
            } else if (!option.defname().equals("tablespace")) {
                var _ = BooleanOption.isOn(option.defname(), option.text());
            } else if (!"pg_default".equals(option.text())) {
                throw ObjectErrors.noTablespace(String.valueOf(option.text()));
            }
        }
    }

    /// Returns the name of the only index to rebuild, or null for all.
    private @Nullable String index(SessionStmt.ReindexStmt statement, Relation table) {
        var relation = statement.relation();
        if (relation == null || statement.kind() != ReindexObjectType.INDEX) {
            return null;
        }
        var named = check(relation, true);
        if (named.oid() == table.oid()) {
            return relation.relname();
        }
        // A partition may lack the index, and then no index has the empty name.
        return named.indexes().stream()
                .filter(index -> index.name().equals(relation.relname()))
                .map(index -> table.index(InheritanceTree.ownPart(catalog, table, index.oid())))
                .filter(Objects::nonNull)
                .map(Index::name)
                .findAny()
                .orElse("");
    }

    /// Resolves the tables of a REINDEX, and checks that the user may rebuild their indexes.
    private List<Relation> tables(SessionStmt.ReindexStmt statement) {
        var name = statement.name();
        var relation = statement.relation();
        List<Relation> tables;
        if (relation != null) {
            boolean isIndex = statement.kind() == ReindexObjectType.INDEX;
            tables = InheritanceTree.leaves(catalog, check(relation, isIndex));
        } else if (statement.kind() == ReindexObjectType.SCHEMA && name != null) {
            var schema = catalog.requireNamespace(name);
            checkOwner(schema.owner(), "schema " + name);
            tables = indexed(schema.oid());
        } else {
            var database = catalog.currentDatabase();
            if (name != null && !name.equals(database.name())) {
                throw SqlErrors.notSupported("can only reindex the currently open database");
            }
            checkOwner(database.owner(), "database " + database.name());
            tables = statement.kind() == ReindexObjectType.SYSTEM ? List.of() : indexed(0);
        }
        return tables;
    }

    /// @param ddl returns the inputs of the running transaction
    public void cluster(
            SessionStmt.ClusterStmt statement, Phases phases, Supplier<DdlContext> ddl) {
        checkOptions("CLUSTER", statement.params(), List.of("verbose"));
        var name = statement.relation();
        if (name == null) {
            var each = ownTransactions("CLUSTER", phases);
            for (var table : indexed(0)) {
                var index = table.index(table.flags().clusteredIndex());
                if (index != null && mayMaintain(table)) {
                    each.run(() -> DdlExecutor.compact(table.oid(), index.name(), ddl.get()));
                }
            }
            return;
        }
        var table = check(name, false);
        checkIsTable(table);
        var index = clusterIndex(table, statement.indexname());

        if (table.isPartitioned()) {
            var each = ownTransactions("CLUSTER", phases);
            for (var leaf : InheritanceTree.leaves(catalog, table)) {
                var part = leaf.index(InheritanceTree.ownPart(catalog, leaf, index.oid()));
                if (part != null && mayMaintain(leaf)) {
                    each.run(() -> DdlExecutor.compact(leaf.oid(), part.name(), ddl.get()));
                }
            }
        } else if (!isBuiltIn(table)) {
            DdlExecutor.compact(table.oid(), index.name(), ddl.get());
        }
    }

    /// Returns the index to cluster on, and throws if the index is not suitable.
    ///
    /// @param name null for the index that the last CLUSTER has marked
    private Index clusterIndex(Relation table, @Nullable String name) {
        for (var index : table.indexes()) {
            if (name == null
                    ? index.oid() == table.flags().clusteredIndex()
                    : index.name().equals(name)) {
                var refusal =
                        !index.isBtree() && !index.method().equals("gist")
                                ? "index \"%s\" because access method does not support clustering"
                                : index.predicate() != null
                                        ? "partial index \"%s\""
                                        : index.isValid() ? null : "invalid index \"%s\"";
                if (refusal != null) {
                    throw SqlErrors.notSupported(
                            "cannot cluster on " + refusal.formatted(index.name()));
                }
                return index;
            }
        }
        if (name == null) {
            throw SqlErrors.undefinedObject(
                    "there is no previously clustered index for table \"%s\""
                            .formatted(table.name()));
        }
        if (catalog.tableOfIndex(table.namespace(), name) != null) {
            throw SqlErrors.wrongObjectType(
                    "\"%s\" is not an index for table \"%s\"".formatted(name, table.name()));
        }
        throw SqlErrors.undefinedObject(
                "index \"%s\" for table \"%s\" does not exist".formatted(name, table.name()));
    }

    /// Resolves a relation, or the table of an index, and checks that the user may maintain it.
    private Relation check(RangeVar name, boolean isIndex) {
        var schema = QualifiedName.of(name, catalog).schema();
        var namespace = schema == null ? null : catalog.namespace(schema);
        var path =
                schema == null
                        ? catalog.searchPath()
                        : namespace == null ? List.<Integer>of() : List.of(namespace.oid());
        for (int searched : path) {
            var table = catalog.relation(searched, name.relname());
            var ofIndex = catalog.tableOfIndex(searched, name.relname());
            var found = isIndex ? ofIndex : table;
            if (found != null) {
                if (!mayMaintain(found)) {
                    var what = (isIndex ? "index " : "table ") + name.relname();
                    throw owns(found.owner())
                            ? SqlErrors.denied("permission denied for " + what)
                            : notOwner(what);
                }
                return found;
            }
            if (table != null || ofIndex != null) {
                throw ObjectErrors.wrongKind(
                        name.relname(), isIndex ? "an index" : "a table or materialized view");
            }
        }
        throw ObjectErrors.noRelation(name.text());
    }

    private void checkOwner(int owner, String what) {
        if (!owns(owner) && !owns(BuiltInObjects.MAINTAINERS)) {
            throw notOwner(what);
        }
    }

    private static SqlException notOwner(String what) {
        return SqlErrors.denied("must be owner of " + what);
    }
}
