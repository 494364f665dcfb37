package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.CollateClause;
import dev.mainstay.sql.ast.TableElement.ColumnDef;
import dev.mainstay.sql.ast.TableElement.Constraint;
import dev.mainstay.sql.ast.TableRef.RangeVar;
import dev.mainstay.sql.kind.CastContext;
import dev.mainstay.sql.kind.CastMethod;
import dev.mainstay.sql.kind.PolicyCommand;
import dev.mainstay.sql.kind.TriggerEvent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Statements about schemas, types, functions, triggers and databases, and statements such as DROP
/// that apply to any kind of object.
public sealed interface ObjectStmt extends Statement {

    /// The name of an object.
    ///
    /// @param names the parts of the name; a trigger, column or constraint has the parts of its
    ///   relation's name first
    /// @param args the argument types of a function, aggregate or operator, or null if they are not
    ///   written; an operator's NONE is a null element
    /// @param type set where the grammar takes a type name: for TYPE, DOMAIN, and the domain of
    ///   DOMCONSTRAINT
    record ObjectWithArgs(
            List<String> names, @Nullable List<@Nullable TypeName> args, @Nullable TypeName type) {

        public ObjectWithArgs(List<String> names) {
            this(names, null, null);
        }
    }

    record DropStmt(
            ObjectType removeType,
            List<ObjectWithArgs> objects,
            DropBehavior behavior,
            boolean missingOk,
            boolean concurrent)
            implements ObjectStmt {}

    /// RENAME. `relation` and `subname` name a relation, a column or a constraint; `object` names
    /// anything else.
    ///
    /// @param relationType for a COLUMN or an ATTRIBUTE, the kind of relation that the statement
    ///   names
    record RenameStmt(
            ObjectType renameType,
            @Nullable ObjectType relationType,
            @Nullable RangeVar relation,
            @Nullable ObjectWithArgs object,
            @Nullable String subname,
            String newname,
            boolean missingOk)
            implements ObjectStmt {}

    /// SET SCHEMA. `relation` names a relation, and `object` anything else.
    record AlterObjectSchemaStmt(
            ObjectType objectType,
            @Nullable RangeVar relation,
            @Nullable ObjectWithArgs object,
            String newschema,
            boolean missingOk)
            implements ObjectStmt {}

    /// OWNER TO, for all objects but relations, which use [AlterTableCmd.ChangeOwner].
    record AlterOwnerStmt(ObjectType objectType, ObjectWithArgs object, RoleSpec newowner)
            implements ObjectStmt {}

    /// COMMENT ON. A null `comment` removes the comment.
    record CommentStmt(ObjectType objtype, ObjectWithArgs object, @Nullable String comment)
            implements ObjectStmt {}

    /// CREATE SCHEMA. `schemaname` is null if the schema is named after the role of AUTHORIZATION.
    record CreateSchemaStmt(
            @Nullable String schemaname,
            @Nullable RoleSpec authrole,
            List<Statement> schemaElts,
            boolean ifNotExists)
            implements ObjectStmt {}

    record CreateEnumStmt(List<String> typeName, List<String> vals) implements ObjectStmt {}

    /// ALTER TYPE … ADD VALUE, next to `newValNeighbor` if that is set; or RENAME VALUE if `oldVal`
    /// is set.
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

    /// ALTER DOMAIN. SET_DEFAULT with a null `def` drops the default. `name` is the constraint to
    /// drop or validate, or the name for NOT NULL.
    record AlterDomainStmt(
            AlterDomainAction subtype,
            List<String> typeName,
            @Nullable String name,
            @Nullable Expression def,
            @Nullable Constraint constraint,
            boolean missingOk)
            implements ObjectStmt {}

    record CompositeTypeStmt(RangeVar typevar, List<ColumnDef> coldeflist) implements ObjectStmt {}

    /// `CREATE TYPE … AS RANGE (params)`.
    record CreateRangeStmt(List<String> typeName, List<DefElem> params) implements ObjectStmt {}

    enum FunctionParameterMode {
        /// No mode is written.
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

    /// @param args null in the old syntax, which has the option `basetype` instead
    record CreateAggregateStmt(
            boolean replace,
            List<String> defnames,
            @Nullable List<FunctionParameter> args,
            List<DefElem> definition)
            implements ObjectStmt {}

    record CreateOperatorStmt(List<String> defnames, List<DefElem> definition)
            implements ObjectStmt {}

    /// ALTER OPERATOR … SET (…).
    record AlterOperatorStmt(ObjectWithArgs opername, List<DefElem> options)
            implements ObjectStmt {}

    /// @param types the source and the target, as its `args`
    /// @param func null unless `method` is FUNCTION
    record CreateCastStmt(
            ObjectWithArgs types,
            @Nullable ObjectWithArgs func,
            CastMethod method,
            CastContext context)
            implements ObjectStmt {}

    /// RETURN, in the body of a SQL function only.
    record ReturnStmt(Expression returnval) implements ObjectStmt {}

    /// CREATE POLICY.
    ///
    /// @param roles empty for PUBLIC
    record CreatePolicyStmt(
            String name,
            RangeVar table,
            PolicyCommand command,
            boolean permissive,
            List<RoleSpec> roles,
            @Nullable Expression qual,
            @Nullable Expression withCheck)
            implements ObjectStmt {}

    /// ALTER POLICY. What is empty or null stays as it is.
    record AlterPolicyStmt(
            String name,
            RangeVar table,
            List<RoleSpec> roles,
            @Nullable Expression qual,
            @Nullable Expression withCheck)
            implements ObjectStmt {}

    /// CREATE TRIGGER.
    ///
    /// @param columns the columns of UPDATE OF
    /// @param transitions the transition tables of REFERENCING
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

    /// An item of REFERENCING, such as `NEW TABLE AS name`. The grammar also accepts ROW, which
    /// PostgreSQL then rejects.
    record Transition(boolean isNew, boolean isTable, String name) {}

    record AlterFunctionStmt(ObjectType objtype, ObjectWithArgs func, List<DefElem> actions)
            implements ObjectStmt {}

    /// DO. `args` has the option `as`, and optionally `language`.
    record DoStmt(List<DefElem> args) implements ObjectStmt {}

    record CreateExtensionStmt(String extname, boolean ifNotExists, List<DefElem> options)
            implements ObjectStmt {}

    /// ALTER EXTENSION … UPDATE. `version` is null for the default version.
    record UpdateExtensionStmt(String extname, @Nullable String version) implements ObjectStmt {}

    /// ALTER EXTENSION … ADD or DROP.
    record ExtensionMemberStmt(
            String extname, boolean isAdded, ObjectType objtype, ObjectWithArgs object)
            implements ObjectStmt {}

    /// A table of a publication. `columns` is empty without a column list.
    record PublicationTable(
            RangeVar relation, List<String> columns, @Nullable Expression whereClause) {}

    /// The tables and schemas that a statement lists. A null schema is CURRENT_SCHEMA.
    record PublicationObjects(List<PublicationTable> tables, List<@Nullable String> schemas) {}

    record CreatePublicationStmt(
            String pubname, boolean forAllTables, PublicationObjects objects, List<DefElem> options)
            implements ObjectStmt {}

    enum AlterPublicationAction {
        OPTIONS,
        ADD,
        SET,
        DROP
    }

    record AlterPublicationStmt(
            String pubname,
            AlterPublicationAction action,
            PublicationObjects objects,
            List<DefElem> options)
            implements ObjectStmt {}

    record CreateSubscriptionStmt(
            String subname, String conninfo, List<String> publications, List<DefElem> options)
            implements ObjectStmt {}

    /// SET, ADD and DROP change the publications.
    enum AlterSubscriptionAction {
        OPTIONS,
        CONNECTION,
        SET,
        ADD,
        DROP,
        REFRESH,
        ENABLE,
        DISABLE,
        SKIP
    }

    /// The fields that the action does not use are empty.
    record AlterSubscriptionStmt(
            String subname,
            AlterSubscriptionAction action,
            String conninfo,
            List<String> publications,
            List<DefElem> options)
            implements ObjectStmt {}

    record DropSubscriptionStmt(String subname, boolean missingOk) implements ObjectStmt {}

    /// CREATE and ALTER of text search configurations and dictionaries.
    sealed interface TextSearchStmt extends ObjectStmt {

        record Create(ObjectType kind, List<String> name, List<DefElem> options)
                implements TextSearchStmt {}

        /// @param options an option without a value is removed
        record AlterDictionary(List<String> name, List<DefElem> options)
                implements TextSearchStmt {}

        /// @param tokens the token types; empty if REPLACE concerns all
        /// @param dictionaries for REPLACE the old one and the new one
        record AlterMapping(
                List<String> name,
                MappingAction action,
                List<String> tokens,
                List<List<String>> dictionaries,
                boolean missingOk)
                implements TextSearchStmt {}

        enum MappingAction {
            ADD,
            SET,
            REPLACE,
            DROP
        }
    }

    record CreatedbStmt(String dbname, List<DefElem> options) implements ObjectStmt {}

    record DropdbStmt(String dbname, boolean missingOk, List<DefElem> options)
            implements ObjectStmt {}

    record AlterDatabaseStmt(String dbname, List<DefElem> options) implements ObjectStmt {}

    record AlterDatabaseSetStmt(String dbname, SessionStmt.VariableSetStmt setstmt)
            implements ObjectStmt {}

    /// CREATE STATISTICS.
    ///
    /// @param name empty if it is to be generated
    /// @param keys the columns and expressions
    record CreateStatsStmt(
            List<String> name,
            List<String> kinds,
            List<Expression> keys,
            RangeVar relation,
            boolean ifNotExists)
            implements ObjectStmt {}

    /// ALTER STATISTICS … SET STATISTICS.
    record AlterStatsStmt(List<String> name, int target, boolean missingOk) implements ObjectStmt {}

    /// CREATE COLLATION; `FROM name` is the option `from`.
    record CreateCollationStmt(List<String> name, List<DefElem> options, boolean ifNotExists)
            implements ObjectStmt {}

    /// ALTER COLLATION … REFRESH VERSION, or ALTER DATABASE … REFRESH COLLATION VERSION.
    record RefreshCollationStmt(ObjectType objectType, List<String> name) implements ObjectStmt {}
}
