package dev.mainstay.sql.ddl.table;

import dev.mainstay.sql.ast.AlterTableCmd;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.TableStmt.AlterTableStmt;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.RelationKinds;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.RelationKind;
import dev.mainstay.sql.txn.lock.TableLockMode;

/// ALTER TABLE, and ALTER of other relations; PostgreSQL's counterpart is `tablecmds.c`. Each
/// action changes a draft of the descriptor, and the rows are rewritten or checked once, at the
/// end.
public final class AlterTable {

    private final DdlStatement ddl;

    public AlterTable(DdlStatement ddl) {
        this.ddl = ddl;
    }

    public void run(AlterTableStmt statement) {
        var name = statement.relation();
        if (statement.missingOk() && ddl.find(name) == null) {
            ddl.notice("relation \"" + name.relname() + "\" does not exist, skipping");
            return;
        }
        var found = ddl.get(name);
        ddl.permissions().checkOwner(found);
        if (statement.objtype() != ObjectType.TABLE) {
            RelationKinds.check(found, statement.objtype());
        }
        var relation = found.relation();
        var partitions = new PartitionDdl(ddl);
        if (found.index() != null
                && statement.cmds().getFirst() instanceof AlterTableCmd.AttachPartition) {
            partitions.lockAbove(relation, found.index().oid());
        }
        // The options of a view change what its queries mean.
        int mode =
                relation.kind() == RelationKind.VIEW
                        ? TableLockMode.ACCESS_EXCLUSIVE
                        : lock(statement);
        ddl.lock(relation, mode);
        if (found.index() != null) {
            new AlterIndex(ddl).run(found, statement.cmds());
            return;
        }
        ddl.checkUnused(relation, "ALTER TABLE");
        statement.cmds().forEach(action -> checkKind(relation, action));

        switch (statement.cmds().getFirst()) {
            case AlterTableCmd.AttachPartition attach -> partitions.attach(relation, attach);
            case AlterTableCmd.DetachPartition detach ->
                    new ConcurrentDetach(ddl).begin(relation, detach);
            default -> new RecursiveAlter(ddl, relation, statement.cmds()).run(!name.inh(), mode);
        }
    }

    private static int lock(AlterTableStmt statement) {
        int strongest = 0;
        for (var action : statement.cmds()) {
            int mode =
                    switch (action) {
                        case AlterTableCmd.ValidateConstraint _,
                                AlterTableCmd.SetStatistics _,
                                AlterTableCmd.ColumnOptions _,
                                AlterTableCmd.ClusterOn _,
                                AlterTableCmd.RelOptions _ ->
                                TableLockMode.SHARE_UPDATE_EXCLUSIVE;
                        case AlterTableCmd.AddConstraint(var constraint)
                                when constraint.fk() != null ->
                                TableLockMode.SHARE_ROW_EXCLUSIVE;
                        case AlterTableCmd.SwitchTrigger _ -> TableLockMode.SHARE_ROW_EXCLUSIVE;
                        case AlterTableCmd.AttachPartition _ ->
                                TableLockMode.SHARE_UPDATE_EXCLUSIVE;
                        case AlterTableCmd.DetachPartition detach
                                when detach.concurrent() || detach.isFinalize() ->
                                TableLockMode.SHARE_UPDATE_EXCLUSIVE;
                        default -> TableLockMode.ACCESS_EXCLUSIVE;
                    };
            strongest = Math.max(strongest, mode);
        }
        return strongest;
    }

    /// Refuses an action that this kind of relation does not support.
    private static void checkKind(Relation relation, AlterTableCmd action) {
        boolean isFine =
                switch (relation.kind()) {
                    case TABLE, PARTITIONED_TABLE -> true;
                    case VIEW ->
                            action instanceof AlterTableCmd.ColumnDefault
                                    || action instanceof AlterTableCmd.ChangeOwner
                                    || action instanceof AlterTableCmd.RelOptions;
                    case COMPOSITE_TYPE ->
                            action instanceof AlterTableCmd.AddColumn
                                    || action instanceof AlterTableCmd.DropColumn
                                    || action instanceof AlterTableCmd.AlterColumnType
                                    || action instanceof AlterTableCmd.ChangeOwner;
                    case SEQUENCE ->
                            action instanceof AlterTableCmd.SetLogged
                                    || action instanceof AlterTableCmd.ChangeOwner;
                    case INDEX, MATERIALIZED_VIEW ->
                            action instanceof AlterTableCmd.ChangeOwner
                                    || action instanceof AlterTableCmd.RelOptions
                                    || action instanceof AlterTableCmd.SetStatistics
                                    || action instanceof AlterTableCmd.SetStorage
                                    || action instanceof AlterTableCmd.ClusterOn
                                    || action instanceof AlterTableCmd.ReplicaIdentity
                                    || action instanceof AlterTableCmd.ColumnOptions;
                };
        if (!isFine) {
            var kinds =
                    switch (relation.kind()) {
                        case VIEW -> "views";
                        case MATERIALIZED_VIEW -> "materialized views";
                        case SEQUENCE -> "sequences";
                        default -> "composite types";
                    };
            throw SqlErrors.wrongObjectType(
                            "ALTER action %s cannot be performed on relation \"%s\""
                                    .formatted(actionName(action), relation.name()))
                    .withDetail("This operation is not supported for " + kinds + ".");
        }
    }

    private static String actionName(AlterTableCmd action) {
        return switch (action) {
            case AlterTableCmd.AddColumn _ -> "ADD COLUMN";
            case AlterTableCmd.ColumnDefault _ -> "ALTER COLUMN ... SET DEFAULT";
            case AlterTableCmd.SetNotNull _ -> "ALTER COLUMN ... SET NOT NULL";
            case AlterTableCmd.DropNotNull _ -> "ALTER COLUMN ... DROP NOT NULL";
            case AlterTableCmd.SetExpression _ -> "ALTER COLUMN ... SET EXPRESSION";
            case AlterTableCmd.DropExpression _ -> "ALTER COLUMN ... DROP EXPRESSION";
            case AlterTableCmd.SetStatistics _ -> "ALTER COLUMN ... SET STATISTICS";
            case AlterTableCmd.ColumnOptions _ -> "ALTER COLUMN ... SET";
            case AlterTableCmd.SetStorage _ -> "ALTER COLUMN ... SET STORAGE";
            case AlterTableCmd.SetCompression _ -> "ALTER COLUMN ... SET COMPRESSION";
            case AlterTableCmd.DropColumn _ -> "DROP COLUMN";
            case AlterTableCmd.AddConstraint _, AlterTableCmd.AddNotNull _ -> "ADD CONSTRAINT";
            case AlterTableCmd.AlterConstraint _, AlterTableCmd.AlterInheritance _ ->
                    "ALTER CONSTRAINT";
            case AlterTableCmd.ValidateConstraint _ -> "VALIDATE CONSTRAINT";
            case AlterTableCmd.DropConstraint _ -> "DROP CONSTRAINT";
            case AlterTableCmd.AlterColumnType _ -> "ALTER COLUMN ... SET DATA TYPE";
            case AlterTableCmd.ChangeOwner _ -> "OWNER TO";
            case AlterTableCmd.AttachPartition _ -> "ATTACH PARTITION";
            case AlterTableCmd.DetachPartition _ -> "DETACH PARTITION";
            case AlterTableCmd.AddInherit _ -> "INHERIT";
            case AlterTableCmd.DropInherit _ -> "NO INHERIT";
            case AlterTableCmd.ClusterOn _ -> "CLUSTER ON";
            case AlterTableCmd.SetTableSpace _ -> "SET TABLESPACE";
            case AlterTableCmd.RelOptions _ -> "SET";
            case AlterTableCmd.ReplicaIdentity _ -> "REPLICA IDENTITY";
            case AlterTableCmd.RowSecurity(var what) -> what + " ROW SECURITY";
            case AlterTableCmd.AddIdentity _ -> "ALTER COLUMN ... ADD IDENTITY";
            case AlterTableCmd.SetIdentity _ -> "ALTER COLUMN ... SET";
            case AlterTableCmd.DropIdentity _ -> "ALTER COLUMN ... DROP IDENTITY";
            default -> "ALTER TABLE";
        };
    }
}
