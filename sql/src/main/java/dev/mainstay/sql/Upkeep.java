package dev.mainstay.sql;

import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.SessionStmt.ReindexObjectType;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.catalog.BuiltIn;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.catalog.Rights;
import dev.mainstay.sql.function.session.Backend;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// REINDEX and CLUSTER: the store looks after itself, so that nothing is left to do but to look
/// whether the objects exist and belong to the user.
final class Upkeep {

    private final CatalogView catalog;
    private final @Nullable Rights rights;

    Upkeep(Env env) {
        this.catalog = env.catalog();
        var role = catalog.role(env.service(Backend.class).currentRole());
        this.rights = role == null ? null : new Rights(catalog, role);
    }

    boolean owns(int owner) {
        return rights != null && rights.isMemberOf(owner);
    }

    void reindex(SessionStmt.ReindexStmt statement) {
        var name = statement.name();
        var relation = statement.relation();
        if (relation != null) {
            boolean isIndex = statement.kind() == ReindexObjectType.INDEX;
            check(relation, isIndex);
        } else if (statement.kind() == ReindexObjectType.SCHEMA && name != null) {
            var schema = catalog.namespace(name);
            if (schema == null) {
                throw new SqlException(
                        SqlState.INVALID_SCHEMA_NAME, "schema \"" + name + "\" does not exist");
            }
            checkOwner(schema.owner(), "schema " + name);
        } else {
            if (name != null && !name.equals(BuiltIn.DATABASE_NAME)) {
                throw new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "can only reindex the currently open database");
            }
            checkOwner(BuiltIn.SUPERUSER, "database " + BuiltIn.DATABASE_NAME);
        }
    }

    void cluster(RangeVar table, @Nullable String index) {
        var found = check(table, false);
        if (index != null && found.indexes().stream().noneMatch(i -> i.name().equals(index))) {
            throw new SqlException(
                    SqlState.UNDEFINED_OBJECT,
                    "index \"%s\" for table \"%s\" does not exist".formatted(index, found.name()));
        }
    }

    /// The table, or that of the index.
    private Relation check(RangeVar name, boolean isIndex) {
        var schema = name.schemaname();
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
