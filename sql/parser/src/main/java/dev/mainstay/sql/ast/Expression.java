package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.PreparableStmt.SelectStmt;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.SqlJsonForm;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An expression as parsed.
///
/// The parser has already rewritten the special syntax: `x::int` is a [TypeCast]; `EXTRACT(…)`,
/// `SUBSTRING(… FROM …)` and `AT TIME ZONE` are [FuncCall]s of functions in `pg_catalog`; `NOT IN`
/// is the operator `<>` with the kind `IN`.
public sealed interface Expression {

    /// Returns the position of the node's own token. For an operator that is not the start of its
    /// left operand, which [ExpressionLocations#start] returns.
    int location();

    /// `a.b.c`, or `a.b.*` if `star` is set.
    record ColumnRef(List<String> fields, boolean star, int location) implements Expression {}

    /// `$number`.
    record ParamRef(int number, int location) implements Expression {}

    record AConst(Constant val, int location) implements Expression {

        public boolean isNull() {
            return val instanceof Constant.NullValue;
        }
    }

    enum AExprKind {
        OP,
        /// `x op ANY (array)`
        OP_ANY,
        OP_ALL,
        /// IS DISTINCT FROM; the name is `=`.
        DISTINCT,
        NOT_DISTINCT,
        NULLIF,
        /// The name is `=` or, for NOT IN, `<>`; `rexpr` is an [ExprList].
        IN,
        /// The name is `~~` or `!~~`.
        LIKE,
        /// The name is `~~*` or `!~~*`.
        ILIKE,
        /// The name is `~` or `!~`.
        SIMILAR,
        /// For all four kinds of BETWEEN, `rexpr` is an [ExprList] of the two bounds.
        BETWEEN,
        NOT_BETWEEN,
        BETWEEN_SYM,
        NOT_BETWEEN_SYM
    }

    /// An operator call, or a construct that the grammar treats like one. `lexpr` is null for a
    /// prefix operator.
    ///
    /// @param name the operator's name. A [binding][FuncCall#binding] is appended to its symbol
    record AExpr(
            AExprKind kind,
            List<String> name,
            @Nullable Expression lexpr,
            Expression rexpr,
            int location)
            implements Expression {}

    /// The list on the right-hand side of IN or BETWEEN.
    record ExprList(List<Expression> items, int location) implements Expression {}

    record TypeCast(Expression arg, TypeName typeName, int location) implements Expression {}

    /// `arg` is null in a column's definition.
    record CollateClause(@Nullable Expression arg, List<String> collname, int location)
            implements Expression {}

    /// A function call.
    ///
    /// @param aggWithinGroup `aggOrder` was written as WITHIN GROUP (ORDER BY …)
    /// @param aggStar `f(*)`
    /// @param funcVariadic the last argument is marked VARIADIC
    /// @param isSqlSyntax the call was written in special syntax, such as `EXTRACT(… FROM …)`
    /// @param binding the comment that names an overload, as in `f/*oid 16400*/(1)`; else empty
    @Copyable
    record FuncCall(
            List<String> funcname,
            List<Expression> args,
            List<SortBy> aggOrder,
            @Nullable Expression aggFilter,
            @Nullable WindowDef over,
            boolean aggWithinGroup,
            boolean aggStar,
            boolean aggDistinct,
            boolean funcVariadic,
            boolean isSqlSyntax,
            String binding,
            int location)
            implements Expression, ExpressionFuncCallBuilder.With {

        /// Creates a call that has only arguments.
        public FuncCall(List<String> funcname, List<Expression> args, int location) {
            this(
                    funcname, args, List.of(), null, null, false, false, false, false, false, "",
                    location);
        }
    }

    /// `name => arg`
    record NamedArgExpr(String name, Expression arg, int location) implements Expression {}

    enum BoolExprType {
        AND,
        OR,
        NOT
    }

    /// AND, OR or NOT. A chain such as `a AND b AND c` is one node.
    record BoolExpr(BoolExprType boolop, List<Expression> args, int location)
            implements Expression {}

    enum SubLinkType {
        EXISTS,
        ALL,
        /// ANY, or IN if `operName` is empty.
        ANY,
        EXPR,
        ARRAY
    }

    record SubLink(
            SubLinkType subLinkType,
            @Nullable Expression testexpr,
            List<String> operName,
            SelectStmt subselect,
            int location)
            implements Expression {}

    record CaseExpr(
            @Nullable Expression arg,
            List<CaseWhen> args,
            @Nullable Expression defresult,
            int location)
            implements Expression {}

    record CaseWhen(Expression expr, Expression result, int location) {}

    record CoalesceExpr(List<Expression> args, int location) implements Expression {}

    record MinMaxExpr(boolean isGreatest, List<Expression> args, int location)
            implements Expression {}

    /// `arg IS [NOT] NULL`
    record NullTest(Expression arg, boolean isNot, int location) implements Expression {}

    enum BoolTestType {
        IS_TRUE,
        IS_NOT_TRUE,
        IS_FALSE,
        IS_NOT_FALSE,
        IS_UNKNOWN,
        IS_NOT_UNKNOWN
    }

    record BooleanTest(Expression arg, BoolTestType booltesttype, int location)
            implements Expression {}

    /// `ARRAY[…]`, or a nested `[…]`.
    record AArrayExpr(List<Expression> elements, int location) implements Expression {}

    /// `ROW(…)`, or `(a, b)` if `isImplicit`.
    record RowExpr(List<Expression> args, boolean isImplicit, int location) implements Expression {}

    /// `(arg).field`, `(arg).*` or `arg[1]`. After a [ColumnRef], the indirection begins at the
    /// first subscript.
    record AIndirection(Expression arg, List<Indirection> indirection) implements Expression {
        @Override
        public int location() {
            return arg.location();
        }
    }

    sealed interface Indirection {

        record Field(String name) implements Indirection {}

        record Star() implements Indirection {}

        /// `[uidx]`, or the slice `[lidx:uidx]`, in which either bound may be omitted.
        record AIndices(boolean isSlice, @Nullable Expression lidx, @Nullable Expression uidx)
                implements Indirection {}
    }

    enum SqlValueFunctionOp {
        CURRENT_DATE,
        CURRENT_TIME,
        CURRENT_TIME_N,
        CURRENT_TIMESTAMP,
        CURRENT_TIMESTAMP_N,
        LOCALTIME,
        LOCALTIME_N,
        LOCALTIMESTAMP,
        LOCALTIMESTAMP_N,
        CURRENT_ROLE,
        CURRENT_USER,
        USER,
        SESSION_USER,
        CURRENT_CATALOG,
        CURRENT_SCHEMA
    }

    /// `typmod` is the precision of the `_N` forms, else -1.
    record SqlValueFunction(SqlValueFunctionOp op, int typmod, int location)
            implements Expression {}

    /// DEFAULT, in VALUES and SET.
    record SetToDefault(int location) implements Expression {}

    /// `WHERE CURRENT OF cursorName`
    record CurrentOfExpr(String cursorName, int location) implements Expression {}

    /// Column `colno` (from 1) of `source` in `SET (a, b) = source`. All `ncolumns` references
    /// share one `source` object.
    record MultiAssignRef(Expression source, int colno, int ncolumns) implements Expression {
        @Override
        public int location() {
            return source.location();
        }
    }

    /// `GROUPING(…)`
    record GroupingFunc(List<Expression> args, int location) implements Expression {}

    enum GroupingSetKind {
        EMPTY,
        ROLLUP,
        CUBE,
        SETS
    }

    /// An item of GROUP BY that stands for several groupings.
    record GroupingSet(GroupingSetKind kind, List<Expression> content, int location)
            implements Expression {}

    /// A form of SQL/JSON. Its `args` are the values, with keys and values in turn for an object;
    /// the document and the path of a query; or a path with the columns of JSON_TABLE.
    record SqlJson(SqlJsonForm form, List<Expression> args, JsonClauses clauses, int location)
            implements Expression {}

    /// An SQL/XML function or IS DOCUMENT, which the analyzer refuses.
    record XmlExpr(int location) implements Expression {}
}
