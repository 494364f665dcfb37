package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.TriggerEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements about schemas, types, functions and databases, and those that name an object of any
/// kind.
public sealed interface ObjectStmt extends Statement {

    /// An object's name.
    ///
    /// @param names its parts; for what belongs to a relation (a trigger, a column, a constraint)
    ///   the relation's parts, then its own name
    /// @param args the types of a function's, an aggregate's or an operator's arguments, null where
    ///   they are not written; NONE of an operator is a null
    /// @param type set where the grammar takes a type: TYPE, DOMAIN, and DOMCONSTRAINT's domain
    record ObjectWithArgs(
            List<String> names,
            @Nullable List<@Nullable TypeName> args,
            @Nullable TypeName type,
            int location) {

        public ObjectWithArgs(List<String> names, int location) {
            this(names, null, null, location);
        }
    }

    record DropStmt(
            ObjectType removeType,
            List<ObjectWithArgs> objects,
            DropBehavior behavior,
            boolean missingOk,
            boolean concurrent)
            implements ObjectStmt {}

    /// Relations, their columns and constraints come as `relation` and `subname`, other things as
    /// `object`.
    ///
    /// @param relationType what kind of relation a COLUMN or ATTRIBUTE is said to be in
    record RenameStmt(
            ObjectType renameType,
            @Nullable ObjectType relationType,
            @Nullable RangeVar relation,
            @Nullable ObjectWithArgs object,
            @Nullable String subname,
            String newname,
            DropBehavior behavior,
            boolean missingOk)
            implements ObjectStmt {}

    /// Relations come as `relation`, other things as `object`.
    record AlterObjectSchemaStmt(
            ObjectType objectType,
            @Nullable RangeVar relation,
            @Nullable ObjectWithArgs object,
            String newschema,
            boolean missingOk)
            implements ObjectStmt {}

    /// Not for relations: theirs is [AlterTableCmd.ChangeOwner].
    record AlterOwnerStmt(ObjectType objectType, ObjectWithArgs object, RoleSpec newowner)
            implements ObjectStmt {}

    /// A null `comment` removes it.
    record CommentStmt(ObjectType objtype, ObjectWithArgs object, @Nullable String comment)
            implements ObjectStmt {}

    /// `schemaname` is null where only AUTHORIZATION names it.
    record CreateSchemaStmt(
            @Nullable String schemaname,
            @Nullable RoleSpec authrole,
            List<Statement> schemaElts,
            boolean ifNotExists)
            implements ObjectStmt {}

    record CreateEnumStmt(List<String> typeName, List<String> vals, int location)
            implements ObjectStmt {}

    /// ADD VALUE `newVal`, beside `newValNeighbor` if that is set; or with `oldVal` RENAME VALUE.
    record AlterEnumStmt(
            List<String> typeName,
            @Nullable String oldVal,
            String newVal,
            @Nullable String newValNeighbor,
            boolean newValIsAfter,
            boolean skipIfNewValExists)
            implements ObjectStmt {}

    record CreateDomainStmt(
            List<String> domainname,
            TypeName typeName,
            @Nullable CollateClause collClause,
            List<Constraint> constraints)
            implements ObjectStmt {}

    /// `subtype`: T default (`def` is null to drop it), N DROP NOT NULL, O SET NOT NULL, C ADD
    /// `constraint`, X DROP CONSTRAINT `name`, V VALIDATE CONSTRAINT `name`.
    record AlterDomainStmt(
            AlterDomainAction subtype,
            List<String> typeName,
            @Nullable String name,
            @Nullable Expression def,
            @Nullable Constraint constraint,
            DropBehavior behavior,
            boolean missingOk)
            implements ObjectStmt {}

    record CompositeTypeStmt(RangeVar typevar, List<ColumnDef> coldeflist) implements ObjectStmt {}

    /// The parameters of a type (`CREATE TYPE … AS RANGE (…)`).
    record CreateRangeStmt(List<String> typeName, List<DefElem> params) implements ObjectStmt {}

    enum FunctionParameterMode {
        /// Nothing is written.
        DEFAULT,
        IN,
        OUT,
        INOUT,
        VARIADIC,
        /// A column of RETURNS TABLE.
        TABLE
    }

    record FunctionParameter(
            @Nullable String name,
            TypeName argType,
            FunctionParameterMode mode,
            @Nullable Expression defexpr) {}

    /// CREATE FUNCTION or PROCEDURE.
    ///
    /// @param options by PostgreSQL's names: `as` (one or two strings), `language`, `volatility`,
    ///   `strict`, `security`, `leakproof`, `cost`, `rows`, `parallel`, `set`, `support`, `window`
    /// @param sqlBody the statements of BEGIN ATOMIC, or one [ReturnStmt]; null without a body
    record CreateFunctionStmt(
            boolean isProcedure,
            boolean replace,
            List<String> funcname,
            List<FunctionParameter> parameters,
            @Nullable TypeName returnType,
            List<DefElem> options,
            @Nullable List<Statement> sqlBody)
            implements ObjectStmt {}

    /// RETURN, in the body of a SQL function only.
    record ReturnStmt(Expression returnval) implements ObjectStmt {}

    /// CREATE TRIGGER.
    ///
    /// @param timing b BEFORE, a AFTER, i INSTEAD OF
    /// @param columns of UPDATE OF
    /// @param transitions the changed rows as tables: REFERENCING
    record CreateTrigStmt(
            boolean replace,
            boolean isConstraint,
            String trigname,
            RangeVar relation,
            List<String> funcname,
            List<String> args,
            boolean row,
            TriggerTiming timing,
            List<TriggerEvent> events,
            List<String> columns,
            @Nullable Expression whenClause,
            List<Transition> transitions,
            TableElement.Attributes attributes)
            implements ObjectStmt {}

    /// `NEW TABLE AS name`, or OLD; or ROW, which PostgreSQL does not take.
    record Transition(boolean isNew, boolean isTable, String name) {}

    record AlterFunctionStmt(ObjectType objtype, ObjectWithArgs func, List<DefElem> actions)
            implements ObjectStmt {}

    /// `args` are `as` and perhaps `language`.
    record DoStmt(List<DefElem> args) implements ObjectStmt {}

    record CreateExtensionStmt(String extname, boolean ifNotExists, List<DefElem> options)
            implements ObjectStmt {}

    record CreatedbStmt(String dbname, List<DefElem> options) implements ObjectStmt {}

    record DropdbStmt(String dbname, boolean missingOk, List<DefElem> options)
            implements ObjectStmt {}

    record AlterDatabaseStmt(String dbname, List<DefElem> options) implements ObjectStmt {}

    record AlterDatabaseSetStmt(String dbname, SessionStmt.VariableSetStmt setstmt)
            implements ObjectStmt {}
}
