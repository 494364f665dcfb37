package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TableElement.PartitionBoundSpec;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.ReplicaIdentityKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One action of ALTER TABLE, or of ALTER on another kind of relation. `name` names the column or
/// the constraint.
public sealed interface AlterTableCmd {

    /// `missingOk` is IF NOT EXISTS.
    record AddColumn(ColumnDef def, boolean missingOk) implements AlterTableCmd {}

    /// SET DEFAULT, or DROP DEFAULT if `def` is null.
    record ColumnDefault(String name, @Nullable Expression def) implements AlterTableCmd {}

    record SetNotNull(String name) implements AlterTableCmd {}

    /// `ADD [CONSTRAINT name] NOT NULL column`.
    record AddNotNull(Constraint def) implements AlterTableCmd {}

    /// `ALTER CONSTRAINT name [NO] INHERIT`.
    record AlterInheritance(String name, boolean isNoInherit) implements AlterTableCmd {}

    record DropNotNull(String name) implements AlterTableCmd {}

    record SetExpression(String name, Expression def) implements AlterTableCmd {}

    record DropExpression(String name, boolean missingOk) implements AlterTableCmd {}

    /// SET STATISTICS. A table's column has a `name`; an index's column has the number `num`, from
    /// 1.
    record SetStatistics(@Nullable String name, int num, int value) implements AlterTableCmd {}

    /// SET (…), or with `isReset` RESET (…), of a column.
    record ColumnOptions(String name, List<DefElem> options, boolean isReset)
            implements AlterTableCmd {}

    record SetStorage(String name, String storage) implements AlterTableCmd {}

    record SetCompression(String name, String compression) implements AlterTableCmd {}

    record AddIdentity(String name, Constraint def) implements AlterTableCmd {}

    /// `options` are those of the sequence, and `generated` with `a` or `d`.
    record SetIdentity(String name, List<DefElem> options) implements AlterTableCmd {}

    record DropIdentity(String name, boolean missingOk) implements AlterTableCmd {}

    record DropColumn(String name, DropBehavior behavior, boolean missingOk)
            implements AlterTableCmd {}

    /// ALTER COLUMN … TYPE. `def` holds the type, the collation and, as `rawDefault`, the USING
    /// expression.
    record AlterColumnType(String name, ColumnDef def, DropBehavior behavior)
            implements AlterTableCmd {}

    record AddConstraint(Constraint def) implements AlterTableCmd {}

    /// ALTER CONSTRAINT. The flags say which of the attributes it sets.
    record AlterConstraint(
            String name,
            TableElement.Attributes attributes,
            boolean setsDeferral,
            boolean setsEnforcement)
            implements AlterTableCmd {}

    record ValidateConstraint(String name) implements AlterTableCmd {}

    record DropConstraint(String name, DropBehavior behavior, boolean missingOk)
            implements AlterTableCmd {}

    record ChangeOwner(RoleSpec newowner) implements AlterTableCmd {}

    record SetTableSpace(String name) implements AlterTableCmd {}

    record SetAccessMethod(String name) implements AlterTableCmd {}

    /// SET (…), or with `isReset` RESET (…), of the relation.
    record RelOptions(List<DefElem> options, boolean isReset) implements AlterTableCmd {}

    /// CLUSTER ON, or SET WITHOUT CLUSTER if `name` is null.
    record ClusterOn(@Nullable String name) implements AlterTableCmd {}

    /// SET LOGGED or UNLOGGED.
    record SetLogged(boolean isLogged) implements AlterTableCmd {}

    /// SET WITHOUT OIDS, which does nothing.
    record DropOids() implements AlterTableCmd {}

    record AddInherit(RangeVar parent) implements AlterTableCmd {}

    record DropInherit(RangeVar parent) implements AlterTableCmd {}

    /// OF type, or NOT OF if `type` is null.
    record OfType(@Nullable TypeName type) implements AlterTableCmd {}

    /// REPLICA IDENTITY. `name` is the index of USING INDEX.
    record ReplicaIdentity(ReplicaIdentityKind identityType, @Nullable String name)
            implements AlterTableCmd {}

    /// ENABLE or DISABLE of a trigger or a rule. `what` has the keywords, such as `ENABLE ALWAYS
    /// TRIGGER`. For ALL and USER, `what` ends with that keyword and `name` is null.
    record SwitchTrigger(String what, @Nullable String name) implements AlterTableCmd {}

    /// ROW LEVEL SECURITY. `what` is ENABLE, DISABLE, FORCE or NO FORCE.
    record RowSecurity(String what) implements AlterTableCmd {}

    /// `bound` is null for an index.
    record AttachPartition(RangeVar name, @Nullable PartitionBoundSpec bound)
            implements AlterTableCmd {}

    record DetachPartition(RangeVar name, boolean concurrent, boolean isFinalize)
            implements AlterTableCmd {}

    /// The options of a foreign table or its column.
    record GenericOptions(@Nullable String name) implements AlterTableCmd {}
}
