package dev.mainstay.sql.session.statement;

import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.TextSearchStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.PreparableStmt;
import dev.mainstay.sql.ast.RoleStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;

/// The name of a statement in CommandComplete and in error messages, such as `CREATE TABLE`.
public final class CommandTag {

    private CommandTag() {}

    public static String of(Statement statement) {
        return switch (statement) {
            case PreparableStmt planned -> of(planned);
            case TableStmt table -> of(table);
            case ObjectStmt object -> of(object);
            case RoleStmt role -> of(role);
            case SessionStmt session -> of(session);
            case Statement.UnsupportedStmt(String what) -> what;
        };
    }

    private static String of(PreparableStmt statement) {
        return switch (statement) {
            case PreparableStmt.SelectStmt select -> of(select);
            case PreparableStmt.InsertStmt _ -> "INSERT";
            case PreparableStmt.UpdateStmt _ -> "UPDATE";
            case PreparableStmt.DeleteStmt _ -> "DELETE";
            case PreparableStmt.MergeStmt _ -> "MERGE";
            case PreparableStmt.CallStmt _ -> "CALL";
        };
    }

    private static String of(PreparableStmt.SelectStmt select) {
        if (select.into() != null) {
            return "SELECT INTO";
        }
        if (select.lockingClause().isEmpty()) {
            return "SELECT";
        }
        return switch (select.lockingClause().getFirst().strength()) {
            case KEY_SHARE -> "SELECT FOR KEY SHARE";
            case SHARE -> "SELECT FOR SHARE";
            case NO_KEY_UPDATE -> "SELECT FOR NO KEY UPDATE";
            case UPDATE -> "SELECT FOR UPDATE";
        };
    }

    private static String of(TableStmt statement) {
        return switch (statement) {
            case TableStmt.CreateStmt _ -> "CREATE TABLE";
            case TableStmt.CreateTableAsStmt as ->
                    as.objtype() == ObjectType.MATVIEW
                            ? "CREATE MATERIALIZED VIEW"
                            : as.isSelectInto() ? "SELECT INTO" : "CREATE TABLE AS";
            case TableStmt.AlterTableStmt alter -> "ALTER " + alter.objtype().keywords();
            case TableStmt.IndexStmt _ -> "CREATE INDEX";
            case TableStmt.ViewStmt _ -> "CREATE VIEW";
            case TableStmt.CreateSeqStmt _ -> "CREATE SEQUENCE";
            case TableStmt.AlterSeqStmt _ -> "ALTER SEQUENCE";
            case TableStmt.TruncateStmt _ -> "TRUNCATE TABLE";
            case TableStmt.RefreshMatViewStmt _ -> "REFRESH MATERIALIZED VIEW";
        };
    }

    private static String of(ObjectStmt statement) {
        return switch (statement) {
            case ObjectStmt.DropStmt drop -> "DROP " + drop.removeType().keywords();
            case ObjectStmt.RenameStmt rename -> "ALTER " + altered(rename);
            case ObjectStmt.AlterObjectSchemaStmt alter -> "ALTER " + altered(alter.objectType());
            case ObjectStmt.AlterOwnerStmt alter -> "ALTER " + altered(alter.objectType());
            case ObjectStmt.CommentStmt _ -> "COMMENT";
            case ObjectStmt.CreateSchemaStmt _ -> "CREATE SCHEMA";
            case ObjectStmt.CreateEnumStmt _,
                    ObjectStmt.CompositeTypeStmt _,
                    ObjectStmt.CreateRangeStmt _ ->
                    "CREATE TYPE";
            case ObjectStmt.AlterEnumStmt _ -> "ALTER TYPE";
            case ObjectStmt.CreateDomainStmt _ -> "CREATE DOMAIN";
            case ObjectStmt.AlterDomainStmt _ -> "ALTER DOMAIN";
            case ObjectStmt.CreateFunctionStmt create ->
                    create.isProcedure() ? "CREATE PROCEDURE" : "CREATE FUNCTION";
            case ObjectStmt.CreatePolicyStmt _ -> "CREATE POLICY";
            case ObjectStmt.AlterPolicyStmt _ -> "ALTER POLICY";
            case ObjectStmt.CreateAggregateStmt _ -> "CREATE AGGREGATE";
            case ObjectStmt.CreateOperatorStmt _ -> "CREATE OPERATOR";
            case ObjectStmt.AlterOperatorStmt _ -> "ALTER OPERATOR";
            case ObjectStmt.CreateStatsStmt _ -> "CREATE STATISTICS";
            case ObjectStmt.AlterStatsStmt _ -> "ALTER STATISTICS";
            case ObjectStmt.CreateCastStmt _ -> "CREATE CAST";
            case ObjectStmt.CreateTrigStmt _ -> "CREATE TRIGGER";
            case ObjectStmt.ReturnStmt _ -> "RETURN";
            case ObjectStmt.AlterFunctionStmt alter -> "ALTER " + alter.objtype().keywords();
            case ObjectStmt.DoStmt _ -> "DO";
            case ObjectStmt.CreateExtensionStmt _ -> "CREATE EXTENSION";
            case ObjectStmt.UpdateExtensionStmt _, ObjectStmt.ExtensionMemberStmt _ ->
                    "ALTER EXTENSION";
            case ObjectStmt.CreateCollationStmt _ -> "CREATE COLLATION";
            case ObjectStmt.RefreshCollationStmt s -> "ALTER " + s.objectType().keywords();
            case TextSearchStmt.Create create -> "CREATE " + create.kind().keywords();
            case TextSearchStmt.AlterDictionary _ -> "ALTER TEXT SEARCH DICTIONARY";
            case TextSearchStmt.AlterMapping _ -> "ALTER TEXT SEARCH CONFIGURATION";
            case ObjectStmt.CreatePublicationStmt _ -> "CREATE PUBLICATION";
            case ObjectStmt.AlterPublicationStmt _ -> "ALTER PUBLICATION";
            case ObjectStmt.CreateSubscriptionStmt _ -> "CREATE SUBSCRIPTION";
            case ObjectStmt.AlterSubscriptionStmt _ -> "ALTER SUBSCRIPTION";
            case ObjectStmt.DropSubscriptionStmt _ -> "DROP SUBSCRIPTION";
            case ObjectStmt.CreatedbStmt _ -> "CREATE DATABASE";
            case ObjectStmt.DropdbStmt _ -> "DROP DATABASE";
            case ObjectStmt.AlterDatabaseStmt _, ObjectStmt.AlterDatabaseSetStmt _ ->
                    "ALTER DATABASE";
        };
    }

    private static String altered(ObjectStmt.RenameStmt rename) {
        var within = rename.relationType();
        boolean isPart =
                rename.renameType() == ObjectType.COLUMN
                        || rename.renameType() == ObjectType.ATTRIBUTE;
        return altered(isPart && within != null ? within : rename.renameType());
    }

    private static String altered(ObjectType type) {
        return switch (type) {
            case ATTRIBUTE -> "TYPE";
            case COLUMN, TABCONSTRAINT -> "TABLE";
            case DOMCONSTRAINT -> "DOMAIN";
            default -> type.keywords();
        };
    }

    private static String of(RoleStmt statement) {
        return switch (statement) {
            case RoleStmt.CreateRoleStmt _ -> "CREATE ROLE";
            case RoleStmt.AlterRoleStmt _, RoleStmt.AlterRoleSetStmt _ -> "ALTER ROLE";
            case RoleStmt.DropRoleStmt _ -> "DROP ROLE";
            case RoleStmt.GrantStmt grant -> grant.isGrant() ? "GRANT" : "REVOKE";
            case RoleStmt.GrantRoleStmt grant -> grant.isGrant() ? "GRANT ROLE" : "REVOKE ROLE";
            case RoleStmt.AlterDefaultPrivilegesStmt _ -> "ALTER DEFAULT PRIVILEGES";
            case RoleStmt.DropOwnedStmt _ -> "DROP OWNED";
            case RoleStmt.ReassignOwnedStmt _ -> "REASSIGN OWNED";
        };
    }

    private static String of(SessionStmt statement) {
        return switch (statement) {
            case SessionStmt.TransactionStmt transaction -> of(transaction.kind());
            case SessionStmt.VariableSetStmt set ->
                    switch (set.kind()) {
                        case RESET, RESET_ALL -> "RESET";
                        case VALUE, DEFAULT, CURRENT, MULTI -> "SET";
                    };
            case SessionStmt.VariableShowStmt _ -> "SHOW";
            case SessionStmt.PrepareStmt _ -> "PREPARE";
            case SessionStmt.ExecuteStmt _ -> "EXECUTE";
            case SessionStmt.DeallocateStmt deallocate ->
                    deallocate.name() == null ? "DEALLOCATE ALL" : "DEALLOCATE";
            case SessionStmt.DeclareCursorStmt _ -> "DECLARE CURSOR";
            case SessionStmt.FetchStmt fetch -> fetch.ismove() ? "MOVE" : "FETCH";
            case SessionStmt.ClosePortalStmt close ->
                    close.portalname() == null ? "CLOSE CURSOR ALL" : "CLOSE CURSOR";
            case SessionStmt.CopyStmt _ -> "COPY";
            case SessionStmt.ExplainStmt _ -> "EXPLAIN";
            case SessionStmt.VacuumStmt vacuum -> vacuum.isVacuumcmd() ? "VACUUM" : "ANALYZE";
            case SessionStmt.LockStmt _ -> "LOCK TABLE";
            case SessionStmt.ListenStmt _ -> "LISTEN";
            case SessionStmt.NotifyStmt _ -> "NOTIFY";
            case SessionStmt.UnlistenStmt _ -> "UNLISTEN";
            case SessionStmt.DiscardStmt discard -> "DISCARD " + discard.target();
            case SessionStmt.ConstraintsSetStmt _ -> "SET CONSTRAINTS";
            case SessionStmt.CheckPointStmt _ -> "CHECKPOINT";
            case SessionStmt.LoadStmt _ -> "LOAD";
            case SessionStmt.WaitStmt _ -> "WAIT";
            case SessionStmt.ReindexStmt _ -> "REINDEX";
            case SessionStmt.ClusterStmt _ -> "CLUSTER";
            case SessionStmt.AlterSystemStmt _ -> "ALTER SYSTEM";
        };
    }

    private static String of(SessionStmt.TransactionStmtKind kind) {
        return switch (kind) {
            case BEGIN -> "BEGIN";
            case START -> "START TRANSACTION";
            case COMMIT -> "COMMIT";
            case ROLLBACK, ROLLBACK_TO -> "ROLLBACK";
            case SAVEPOINT -> "SAVEPOINT";
            case RELEASE -> "RELEASE";
            case PREPARE -> "PREPARE TRANSACTION";
            case COMMIT_PREPARED -> "COMMIT PREPARED";
            case ROLLBACK_PREPARED -> "ROLLBACK PREPARED";
        };
    }
}
