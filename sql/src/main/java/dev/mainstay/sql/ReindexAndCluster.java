package dev.mainstay.sql;

import dev.mainstay.sql.access.RolePrivileges;
import dev.mainstay.sql.analyze.QualifiedName;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.ReindexObjectType;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.CatalogKeys;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.InheritanceTree;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.ConcurrentIndexes;
import dev.mainstay.sql.ddl.DdlContext;
import dev.mainstay.sql.ddl.DdlExecutor;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.txn.LockWait;
import dev.mainstay.sql.txn.Transaction;
import dev.mainstay.sql.txn.lock.TableLockMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Executes REINDEX and CLUSTER, which check that the objects exist and belong to the user, and
/// take PostgreSQL's locks. The store compacts itself, so without CONCURRENTLY only the indexes
/// that `ddl.Reindex` selects are rebuilt.
final class ReindexAndCluster {

    private final CatalogView catalog;
    private final Transaction transaction;
    private final @Nullable RolePrivileges privileges;

    ReindexAndCluster(Env env, Transaction transaction) {
        this.transaction = transaction;
        this.catalog = env.catalog();
        var role = catalog.role(env.session().backend().currentRole());
        this.privileges = role == null ? null : new RolePrivileges(catalog, role);
    }

    boolean owns(int owner) {
        return privileges != null && privileges.hasPrivilegesOf(owner);
    }

    /// Locks tables and returns those that could be locked. A single table stays locked until the
    /// transaction ends. Several tables are only waited for in turn, since PostgreSQL gives each a
    /// transaction of its own.
    List<Relation> lock(Collection<Relation> tables, int mode, LockWait wait) {
        var locked = new ArrayList<Relation>();
        for (var table : tables.stream().sorted(Comparator.comparingInt(Relation::oid)).toList()) {
            int mark = transaction.mark();
            if (transaction.tables().lock(table.oid(), mode, wait)) {
                locked.add(table);
            }
            if (tables.size() > 1) {
                transaction.rollbackTo(mark);
            }
            transaction.release(mark);
        }
        return locked;
    }

    /// Returns the permanent user tables that have indexes.
    ///
    /// @param schema 0 for all schemas
    private List<Relation> indexed(int schema) {
        return catalog.relations().stream()
                .filter(table -> Integer.compareUnsigned(table.oid(), CatalogKeys.FIRST_OID) >= 0)
                .filter(table ->
                        table.session() == 0
                                && !table.indexes().isEmpty()
                                && !table.isPartitioned())
                .filter(table -> schema == 0 || table.namespace() == schema)
                .toList();
    }

    /// Executes REINDEX in the statement's one transaction.
    void reindex(SessionStmt.ReindexStmt statement, DdlContext ddl) {
        var tables = tables(statement);
        tables.forEach(table -> DdlExecutor.reindex(table, index(statement, table), ddl));
        lock(
                tables,
                statement.isConcurrent()
                        ? TableLockMode.SHARE_UPDATE_EXCLUSIVE
                        : TableLockMode.SHARE,
                LockWait.BLOCK);
    }

    /// Executes REINDEX CONCURRENTLY.
    void reindex(SessionStmt.ReindexStmt statement, ConcurrentIndexes indexes) {
        if (statement.kind() == ReindexObjectType.SYSTEM) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, "cannot reindex system catalogs concurrently");
        }
        tables(statement).forEach(table -> indexes.reindex(table.oid(), index(statement, table)));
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
                .map(Relation.Index::name)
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
            var schema = catalog.namespace(name);
            if (schema == null) {
                throw new SqlException(
                        SqlState.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
            }
            checkOwner(schema.owner(), "schema " + name);
            tables = indexed(schema.oid());
        } else {
            var database = catalog.currentDatabase();
            if (name != null && !name.equals(database.name())) {
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "can only reindex the currently open database");
            }
            checkOwner(database.owner(), "database " + database.name());
            tables = statement.kind() == ReindexObjectType.SYSTEM ? List.of() : indexed(0);
        }
        return tables;
    }

    void cluster(RangeVar table, @Nullable String index) {
        var found = check(table, false);
        lock(List.of(found), TableLockMode.ACCESS_EXCLUSIVE, LockWait.BLOCK);
        if (index != null && found.indexes().stream().noneMatch(i -> i.name().equals(index))) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "index \"%s\" for table \"%s\" does not exist".formatted(index, found.name()));
        }
    }

    /// Resolves a table, or the table of an index, and checks that the user owns it.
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
                checkOwner(found.owner(), (isIndex ? "index " : "table ") + name.relname());
                return found;
            }
            if (table != null || ofIndex != null) {
                throw new SqlException(
                        SqlState.WRONG_OBJECT_TYPE,
                        "\"%s\" is not %s"
                                .formatted(
                                        name.relname(),
                                        isIndex ? "an index" : "a table or materialized view"));
            }
        }
        throw new SqlException(
                SqlState.UNDEFINED_TABLE, "relation \"" + name.text() + "\" does not exist");
    }

    private void checkOwner(int owner, String what) {
        if (!owns(owner)) {
            throw new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, "must be owner of " + what);
        }
    }
}
