package dev.mainstay.sql.session;

import dev.mainstay.sql.ast.DropBehavior;
import dev.mainstay.sql.ast.ObjectStmt.DropStmt;
import dev.mainstay.sql.ast.ObjectStmt.ObjectWithArgs;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.catalog.CatalogView.Namespace;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.kind.Persistence;
import dev.mainstay.sql.service.SessionClock;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.List;

/// Operations on a session's temporary schema: ON COMMIT actions, cleanup, and the test of what a
/// standby may do.
public final class TemporarySchema {

    private static final String PREFIX = "pg_temp_";

    private TemporarySchema() {}

    /// Whether a statement creates or changes only temporary relations, so that a session on a
    /// standby may run it.
    public static boolean changesOnlyTemporary(SessionContext context, Statement statement) {
        return switch (statement) {
            case TableStmt.CreateStmt create -> isTemporary(create.relation());
            case TableStmt.CreateTableAsStmt create -> isTemporary(create.into().rel());
            case PreparableStmt.SelectStmt select ->
                    select.into() != null && isTemporary(select.into().rel());
            case TableStmt.ViewStmt create -> isTemporary(create.view());
            case TableStmt.CreateSeqStmt create -> isTemporary(create.sequence());
            case TableStmt.IndexStmt index -> exists(context, index.relation().relname());
            case TableStmt.AlterTableStmt alter -> exists(context, alter.relation().relname());
            case TableStmt.TruncateStmt truncate ->
                    truncate.relations().stream()
                            .allMatch(table -> exists(context, table.relname()));
            case DropStmt drop ->
                    drop.objects().stream()
                            .allMatch(object -> exists(context, object.names().getLast()));
            case SessionStmt.VacuumStmt vacuum ->
                    !vacuum.rels().isEmpty()
                            && vacuum.rels().stream()
                                    .allMatch(table -> exists(context, table.relation().relname()));
            default -> false;
        };
    }

    private static boolean isTemporary(RangeVar relation) {
        return relation.relpersistence() == Persistence.TEMPORARY
                || "pg_temp".equals(relation.schemaname());
    }

    /// Whether a temporary relation has this name. It would hide a permanent one.
    private static boolean exists(SessionContext context, String name) {
        int schema = context.catalog.temporaryNamespace();
        if (schema == 0) {
            return false;
        }
        context.beginStatement(false);
        return context.view().relation(schema, name) != null
                || context.view().tableOfIndex(schema, name) != null;
    }

    /// Runs the ON COMMIT actions of temporary tables.
    static void runOnCommitActions(SessionContext context) {
        if (context.catalog.onCommitActions().isEmpty() || context.block.begun() == null) {
            return;
        }
        context.beginStatement(false);
        context.asOf.suspend();
        try {
            context.env.setQuiet(true);
            context.engine().runOnCommitActions(context.work());
        } catch (RuntimeException | Error e) {
            context.block.rollback();
            throw e;
        } finally {
            context.env.setQuiet(false);
            context.env.forgetCatalog();
        }
    }

    /// Drops, in the current transaction, the temporary schemas that sessions left behind when this
    /// node went down.
    private static void dropLeftovers(SessionContext context) {
        context.beginStatement(true);
        context.asOf.suspend();
        var left = context.view().namespaces().stream().filter(s -> isLeft(context, s)).toList();
        for (var schema : left) {
            context.catalog.setTemporaryNamespace(schema.oid());
            drop(context);
        }
    }

    private static boolean isLeft(SessionContext context, Namespace schema) {
        var name = schema.name();
        if (!name.startsWith(PREFIX)) {
            return false;
        }
        int number = (int) Long.parseLong(name, PREFIX.length(), name.length(), 10);
        return number != schema.oid()
                && Sessions.nodeOf(number) == context.node.node()
                && !context.node.has(number);
    }

    /// Drops the session's temporary schema in the current transaction, without notices.
    public static void drop(SessionContext context) {
        int oid = context.catalog.temporaryNamespace();
        if (oid == 0) {
            return;
        }
        context.beginStatement(true);
        context.asOf.suspend();
        var schema = context.view().namespace(oid);
        if (schema == null) {
            return;
        }
        var name = new ObjectWithArgs(List.of(schema.name()));
        var statement =
                new DropStmt(ObjectType.SCHEMA, List.of(name), DropBehavior.CASCADE, true, false);
        context.env.setQuiet(true);
        try {
            context.engine()
                    .executeDdl(
                            new StatementSource("", new RawStmt(statement, 0, 0)), context.work());
        } finally {
            context.env.setQuiet(false);
            context.env.forgetCatalog();
        }
    }

    /// Drops the session's temporary objects in a transaction of their own. If that fails they
    /// stay, harmlessly, until they are dropped later.
    static void dropAtExit(SessionContext context) {
        boolean isFirst =
                !context.client.isConsole() && !context.node.swept.contains(context.databaseOid);
        if (context.catalog.temporaryNamespace() == 0 && !isFirst) {
            return;
        }
        try {
            context.block.start(SessionClock.micros());
            drop(context);
            if (isFirst) {
                dropLeftovers(context);
            }
            context.commit();
            context.node.swept.add(context.databaseOid);
        } catch (SqlException _) {
            context.rollback();
        }
    }
}
