package dev.mainstay.sql.ddl.dispatch;

import dev.mainstay.sql.analyze.BoundParameters;
import dev.mainstay.sql.ast.ObjectStmt;
import dev.mainstay.sql.ast.ObjectStmt.TextSearchStmt;
import dev.mainstay.sql.ast.ObjectType;
import dev.mainstay.sql.ast.RoleStmt;
import dev.mainstay.sql.ast.SessionStmt;
import dev.mainstay.sql.ast.Statement;
import dev.mainstay.sql.ast.TableStmt;
import dev.mainstay.sql.ddl.DdlStatement;
import dev.mainstay.sql.ddl.database.DatabaseDdl;
import dev.mainstay.sql.ddl.extension.ExtensionInstaller;
import dev.mainstay.sql.ddl.extension.MemberDdl;
import dev.mainstay.sql.ddl.replication.PublicationDdl;
import dev.mainstay.sql.ddl.replication.SubscriptionDdl;
import dev.mainstay.sql.ddl.role.AlterSystem;
import dev.mainstay.sql.ddl.role.DropOwned;
import dev.mainstay.sql.ddl.role.GrantDdl;
import dev.mainstay.sql.ddl.role.MembershipDdl;
import dev.mainstay.sql.ddl.role.OwnershipDdl;
import dev.mainstay.sql.ddl.role.RoleDdl;
import dev.mainstay.sql.ddl.role.RolePermissions;
import dev.mainstay.sql.ddl.routine.CastDdl;
import dev.mainstay.sql.ddl.routine.CreateAggregate;
import dev.mainstay.sql.ddl.routine.CreateRoutine;
import dev.mainstay.sql.ddl.routine.OperatorDdl;
import dev.mainstay.sql.ddl.table.AlterTable;
import dev.mainstay.sql.ddl.table.CreateTable;
import dev.mainstay.sql.ddl.table.PartitionDdl;
import dev.mainstay.sql.ddl.table.PolicyDdl;
import dev.mainstay.sql.ddl.table.SequenceDdl;
import dev.mainstay.sql.ddl.table.StatisticsDdl;
import dev.mainstay.sql.ddl.table.TriggerDdl;
import dev.mainstay.sql.ddl.table.Truncate;
import dev.mainstay.sql.ddl.table.ViewDdl;
import dev.mainstay.sql.ddl.type.CollationDdl;
import dev.mainstay.sql.ddl.type.CreateRangeType;
import dev.mainstay.sql.ddl.type.DomainDdl;
import dev.mainstay.sql.ddl.type.TextSearchDdl;
import dev.mainstay.sql.ddl.type.TypeDdl;
import dev.mainstay.sql.error.SqlException;

/// Passes each DDL statement to the class that runs it, like PostgreSQL's `ProcessUtility`. Returns
/// the number of rows written, or -1.
final class DdlDispatcher {

    private final DdlStatement ddl;

    DdlDispatcher(DdlStatement ddl) {
        this.ddl = ddl;
    }

    long run(Statement statement) {
        switch (statement) {
            case TableStmt table -> table(table);
            case ObjectStmt object -> object(object);
            case RoleStmt role -> role(role);
            case SessionStmt.AlterSystemStmt alter -> new AlterSystem(ddl).set(alter.setstmt());
            case Statement.UnsupportedStmt(String what) -> throw SqlException.unsupported(what);
            default -> throw new IllegalArgumentException("no DDL: " + statement);
        }
        return -1;
    }

    private void table(TableStmt statement) {
        switch (statement) {
            case TableStmt.CreateStmt create -> new CreateTable(ddl).run(create);
            case TableStmt.CreateTableAsStmt as ->
                    new ViewDdl(ddl).create(as, BoundParameters.NONE);
            case TableStmt.AlterTableStmt alter -> new AlterTable(ddl).run(alter);
            case TableStmt.IndexStmt index -> new PartitionDdl(ddl).createIndex(index, false);
            case TableStmt.ViewStmt view -> new ViewDdl(ddl).create(view);
            case TableStmt.CreateSeqStmt sequence -> new SequenceDdl(ddl).create(sequence);
            case TableStmt.AlterSeqStmt sequence -> new SequenceDdl(ddl).alter(sequence);
            case TableStmt.TruncateStmt truncate -> new Truncate(ddl).run(truncate);
            case TableStmt.RefreshMatViewStmt refresh -> new ViewDdl(ddl).refresh(refresh);
        }
    }

    private void object(ObjectStmt statement) {
        switch (statement) {
            case ObjectStmt.DropStmt drop -> new DropStatements(ddl).run(drop);
            case ObjectStmt.RenameStmt rename -> new RenameDdl(ddl).run(rename);
            case ObjectStmt.AlterObjectSchemaStmt alter -> new RenameDdl(ddl).run(alter);
            case ObjectStmt.AlterOwnerStmt alter -> new OwnershipDdl(ddl).alter(alter);
            case ObjectStmt.CommentStmt comment -> new CommentDdl(ddl).run(comment);
            case ObjectStmt.CreateSchemaStmt schema -> new SchemaDdl(ddl).create(schema);
            case ObjectStmt.CreateEnumStmt type -> new TypeDdl(ddl).create(type);
            case ObjectStmt.AlterEnumStmt type -> new TypeDdl(ddl).alter(type);
            case ObjectStmt.CompositeTypeStmt type -> new TypeDdl(ddl).create(type);
            case ObjectStmt.CreateDomainStmt domain -> new DomainDdl(ddl).create(domain);
            case ObjectStmt.AlterDomainStmt domain -> new DomainDdl(ddl).alter(domain);
            case ObjectStmt.CreateExtensionStmt extension ->
                    ExtensionInstaller.create(ddl, extension);
            case ObjectStmt.UpdateExtensionStmt update -> ExtensionInstaller.update(ddl, update);
            case ObjectStmt.ExtensionMemberStmt member ->
                    new MemberDdl(ddl)
                            .run(
                                    member,
                                    () ->
                                            new CommentDdl(ddl)
                                                    .find(member.objtype(), member.object()));
            case ObjectStmt.AlterDatabaseSetStmt alter ->
                    new RoleDdl(ddl)
                            .set(
                                    new DatabaseDdl(ddl).owned(alter.dbname()).oid(),
                                    0,
                                    alter.setstmt());
            case ObjectStmt.CreateRangeStmt range -> new CreateRangeType(ddl, range).run();
            case ObjectStmt.CreateFunctionStmt create -> new CreateRoutine(ddl).run(create);
            case ObjectStmt.CreatePolicyStmt create -> new PolicyDdl(ddl).create(create);
            case ObjectStmt.AlterPolicyStmt alter -> new PolicyDdl(ddl).alter(alter);
            case ObjectStmt.CreateAggregateStmt create -> new CreateAggregate(ddl, create).run();
            case ObjectStmt.CreateOperatorStmt create -> new OperatorDdl(ddl).create(create);
            case ObjectStmt.AlterOperatorStmt alter -> new OperatorDdl(ddl).alter(alter);
            case ObjectStmt.CreateStatsStmt create -> new StatisticsDdl(ddl).create(create);
            case ObjectStmt.AlterStatsStmt alter -> new StatisticsDdl(ddl).setTarget(alter);
            case ObjectStmt.CreateCastStmt create -> new CastDdl(ddl).create(create);
            case ObjectStmt.CreateTrigStmt create -> new TriggerDdl(ddl).create(create);
            case ObjectStmt.AlterFunctionStmt alter -> new CreateRoutine(ddl).run(alter);
            case ObjectStmt.ReturnStmt _ -> throw SqlException.unsupported("RETURN");
            case ObjectStmt.DoStmt _ -> throw SqlException.unsupported("DO");
            case ObjectStmt.CreatePublicationStmt create -> new PublicationDdl(ddl).create(create);
            case ObjectStmt.AlterPublicationStmt alter -> new PublicationDdl(ddl).alter(alter);
            case ObjectStmt.CreateSubscriptionStmt create ->
                    new SubscriptionDdl(ddl).create(create);
            case ObjectStmt.AlterSubscriptionStmt alter -> new SubscriptionDdl(ddl).alter(alter);
            case ObjectStmt.DropSubscriptionStmt drop -> new SubscriptionDdl(ddl).drop(drop);
            case ObjectStmt.CreateCollationStmt create -> new CollationDdl(ddl).create(create);
            case ObjectStmt.RefreshCollationStmt refresh
                    when refresh.objectType() == ObjectType.DATABASE ->
                    new DatabaseDdl(ddl).refreshCollation(refresh.name().getFirst());
            case ObjectStmt.RefreshCollationStmt refresh -> new CollationDdl(ddl).refresh(refresh);
            case TextSearchStmt search -> new TextSearchDdl(ddl).run(search);
            case ObjectStmt.CreatedbStmt create -> new DatabaseDdl(ddl).create(create);
            case ObjectStmt.DropdbStmt drop -> new DatabaseDdl(ddl).drop(drop);
            case ObjectStmt.AlterDatabaseStmt alter -> new DatabaseDdl(ddl).alter(alter);
        }
    }

    private void role(RoleStmt statement) {
        var roles = new RoleDdl(ddl);
        switch (statement) {
            case RoleStmt.CreateRoleStmt create -> roles.create(create);
            case RoleStmt.AlterRoleStmt alter -> roles.alter(alter);
            case RoleStmt.AlterRoleSetStmt alter -> roles.set(alter);
            case RoleStmt.DropRoleStmt drop -> roles.drop(drop);
            case RoleStmt.GrantRoleStmt grant -> new MembershipDdl(ddl).run(grant);
            case RoleStmt.GrantStmt grant -> new GrantDdl(ddl).run(grant);
            case RoleStmt.AlterDefaultPrivilegesStmt alter -> new GrantDdl(ddl).run(alter);
            case RoleStmt.ReassignOwnedStmt reassign -> {
                int to = ddl.role(reassign.newrole());
                new RolePermissions(ddl).checkReassign(reassign.roles(), to);
                for (var role : reassign.roles()) {
                    new OwnershipDdl(ddl).reassign(ddl.role(role), to);
                }
            }
            case RoleStmt.DropOwnedStmt drop -> new DropOwned(ddl).run(drop);
        }
    }
}
