package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.ast.ObjectStmt.CreateSchemaStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.BuiltInObjects;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.ScriptMembers;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import java.util.ArrayList;
import java.util.Comparator;

/// CREATE SCHEMA, with the objects that it may define.
final class SchemaDdl {

    private final DdlStatement ddl;

    SchemaDdl(DdlStatement ddl) {
        this.ddl = ddl;
    }

    void create(CreateSchemaStmt statement) {
        var role = statement.authrole();
        int owner = role == null ? ddl.owner() : ddl.role(role);
        var name = statement.schemaname();
        if (name == null) {
            var known = ddl.view().role(owner);
            name = known == null ? "" : known.name();
        }
        ddl.permissions().checkCreateInDatabase();
        ddl.permissions().checkMember(owner);
        if (name.startsWith("pg_")) {
            throw new SqlException(
                            SqlState.RESERVED_NAME, "unacceptable schema name \"" + name + "\"")
                    .withDetail("The prefix \"pg_\" is reserved for system schemas.");
        }
        if (ddl.view().namespace(name) != null
                || ddl.editor.isTaken(CatalogPrefix.SCHEMA, 0, name)) {
            var message = "schema \"" + name + "\" already exists";
            // Rails dumps `ha` as if the application had created it, and creates it when it loads
            // the dump.
            var known = ddl.view().namespace(name);
            boolean isPreinstalled =
                    known != null
                            && known.oid() == BuiltInObjects.HA
                            && role == null
                            && statement.schemaElts().isEmpty();
            if (!statement.ifNotExists() && !isPreinstalled) {
                throw new SqlException(SqlState.DUPLICATE_SCHEMA, message);
            }
            new ScriptMembers(ddl).checkSkip(known);
            ddl.notice(SqlState.DUPLICATE_SCHEMA, message + ", skipping");
            return;
        }
        var namespace = new Namespace(ddl.newOid(), name, owner);
        ddl.put(namespace);
        if (statement.schemaElts().isEmpty()) {
            return;
        }
        // The elements are created in the new schema, and look up names there first.
        var path = new ArrayList<>(ddl.view().searchPath());
        path.addFirst(namespace.oid());
        ddl.editor.setSearchPath(path, namespace.oid());
        var elements = new ArrayList<>(statement.schemaElts());
        elements.sort(Comparator.comparingInt(SchemaDdl::order));
        for (var element : elements) {
            checkSchema(element, name);
            ddl.identity().runAs(owner, () -> new DdlDispatcher(ddl).run(element));
        }
    }

    /// Returns an element's rank in the order of creation, since it may be written before what it
    /// needs.
    private static int order(Statement element) {
        return switch (element) {
            case TableStmt.CreateSeqStmt _ -> 0;
            case TableStmt.CreateStmt _ -> 1;
            case TableStmt.ViewStmt _ -> 2;
            case TableStmt.IndexStmt _ -> 3;
            default -> 4;
        };
    }

    private static void checkSchema(Statement element, String schema) {
        var name =
                switch (element) {
                    case TableStmt.CreateStmt table -> table.relation();
                    case TableStmt.ViewStmt view -> view.view();
                    case TableStmt.CreateSeqStmt sequence -> sequence.sequence();
                    case TableStmt.IndexStmt index -> index.relation();
                    default -> new RangeVar(null, null, "", true, Persistence.PERMANENT, null, 0);
                };
        var other = name.schemaname();
        if (other != null && !other.equals(schema)) {
            throw new SqlException(
                    SqlState.INVALID_SCHEMA_DEFINITION,
                    "CREATE specifies a schema (%s) different from the one being created (%s)"
                            .formatted(other, schema));
        }
    }
}
