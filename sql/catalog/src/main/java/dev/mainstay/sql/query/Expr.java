package dev.mainstay.sql.query;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An analyzed expression, whose types are known. `type` is the oid of the result type, and
/// `typmod` is -1 if there is none. `location` is the position in the statement's text, in
/// characters from 1; 0 means unknown.
///
/// The planner replaces [Var] by [Slot], and [SubLink] by [SubPlan].
public sealed interface Expr {

    int type();

    default int typmod() {
        return -1;
    }

    default int location() {
        return 0;
    }

    /// Returns the typmod that all expressions share, or -1 if they differ or any has another type.
    static int sharedTypmod(List<Expr> expressions, int type) {
        // typmod() recurses, so call it at most once for each expression.
        int typmod = expressions.getFirst().type() == type ? expressions.getFirst().typmod() : -1;
        for (int i = 1; i < expressions.size() && typmod >= 0; i++) {
            var other = expressions.get(i);
            typmod = other.type() == type && other.typmod() == typmod ? typmod : -1;
        }
        return typmod;
    }

    /// A value of `type`, null for NULL.
    record Const(int type, int typmod, @Nullable Object value, int location) implements Expr {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Const c
                    && type == c.type
                    && typmod == c.typmod
                    && location == c.location
                    && ValueIdentity.isSame(value, c.value);
        }

        @Override
        public int hashCode() {
            return (Objects.hashCode(value) * 31 + type) * 31 + location;
        }
    }

    /// A column reference: column `attribute` of range table entry `entry` (from 1), in the query
    /// `levelsUp` levels further out. Attribute 0 is the whole row; negative attributes are system
    /// columns (-1 ctid, -2 xmin, -3 cmin, -4 xmax, -5 cmax, -6 tableoid).
    @Copyable
    record Var(int entry, int attribute, int type, int typmod, int levelsUp, int location)
            implements Expr, ExprVarBuilder.With {
        public static final int TABLE_OID = -6;
    }

    /// The statement's parameter `$number`; or, with `isExecution`, a value that a plan passes to a
    /// plan below it (PostgreSQL's `PARAM_EXEC`).
    record Param(int number, boolean isExecution, int type, int typmod, int location)
            implements Expr {}

    /// How a call or a cast was written, so that it can be deparsed the same way.
    enum Form {
        CALL,
        EXPLICIT_CAST,
        IMPLICIT_CAST,
        SQL_SYNTAX
    }

    /// Which arguments of a call were written, if some were named or left to their defaults.
    ///
    /// @param positional the number of leading arguments without a name
    /// @param named the indexes of the named arguments, in the order in which they were written
    record Notation(int positional, List<Integer> named) {}

    /// A function call, or a cast that calls a function.
    ///
    /// @param isVolatile whether the result may change from call to call within one statement
    /// @param arguments one for each parameter, with defaults filled in
    /// @param notation null if all arguments were written by position
    @Copyable
    record FunctionCall(
            int function,
            int type,
            int typmod,
            boolean returnsSet,
            boolean isVariadic,
            boolean isVolatile,
            Form form,
            List<Expr> arguments,
            @Nullable Notation notation,
            int location)
            implements Expr, ExprFunctionCallBuilder.With {

        /// Creates a call of a function that is neither volatile, variadic nor set-returning.
        public FunctionCall(
                int function, int type, int typmod, Form form, List<Expr> arguments, int location) {
            this(function, type, typmod, false, false, false, form, arguments, null, location);
        }
    }

    /// An operator call: one argument for a prefix operator, else two.
    @Copyable
    record OperatorCall(
            OperatorForm kind,
            int operator,
            int function,
            int type,
            List<Expr> arguments,
            int location)
            implements Expr, ExprOperatorCallBuilder.With {
        @Override
        public int typmod() {
            return kind == OperatorForm.NULLIF ? arguments.getFirst().typmod() : -1;
        }
    }

    /// `scalar operator ANY (array)`, or `ALL (array)` if `isAll`.
    @Copyable
    record ScalarArrayCall(
            int operator, int function, boolean isAll, Expr scalar, Expr array, int location)
            implements Expr, ExprScalarArrayCallBuilder.With {
        @Override
        public int type() {
            return Oids.BOOL;
        }
    }

    enum BoolKind {
        AND,
        OR,
        NOT
    }

    record Bool(BoolKind kind, List<Expr> arguments, int location) implements Expr {
        @Override
        public int type() {
            return Oids.BOOL;
        }
    }

    enum SubLinkKind {
        EXISTS,
        /// `row operator ANY (select)`, which includes IN.
        ANY,
        ALL,
        /// `row operator (select)`.
        ROW_COMPARE,
        /// A scalar subquery.
        EXPR,
        ARRAY,
        /// ARRAY of a subquery whose column is an array, which adds a dimension; only in plans.
        NESTED_ARRAY,
        /// A common table expression; only in plans.
        CTE
    }

    /// A subquery in an expression. `test` compares the left-hand side with the subquery's columns,
    /// which appear in `test` as execution [Param]s with negative numbers: -1 is the first column.
    @Copyable
    record SubLink(
            SubLinkKind kind, @Nullable Expr test, Query query, int type, int typmod, int location)
            implements Expr, ExprSubLinkBuilder.With {}

    /// An aggregate call. With `levelsUp` > 0 the aggregate belongs to an outer query.
    ///
    /// @param direct the direct arguments of an ordered-set aggregate
    /// @param isStar true for `count(*)`
    @Copyable
    record AggregateCall(
            int function,
            int type,
            List<Expr> direct,
            List<Expr> arguments,
            List<SortKey> order,
            boolean isDistinct,
            @Nullable Expr filter,
            boolean isStar,
            boolean isVariadic,
            int levelsUp,
            int location)
            implements Expr, ExprAggregateCallBuilder.With {}

    /// GROUPING(…); the arguments are expressions of GROUP BY.
    record Grouping(List<Expr> arguments, int levelsUp, int location) implements Expr {
        @Override
        public int type() {
            return Oids.INT4;
        }
    }

    /// A call with OVER, of a window function or an aggregate. `window` is an index into
    /// [Query#windows].
    @Copyable
    record WindowCall(
            int function,
            int type,
            List<Expr> arguments,
            @Nullable Expr filter,
            boolean isStar,
            boolean isAggregate,
            int window,
            int location)
            implements Expr, ExprWindowCallBuilder.With {}

    /// CASE. If there is an `operand`, a [CaseValue] stands for the operand in each condition.
    record Case(
            @Nullable Expr operand,
            List<When> whens,
            @Nullable Expr otherwise,
            int type,
            int location)
            implements Expr {
        @Override
        public int typmod() {
            int typmod = otherwise == null ? -1 : sharedTypmod(List.of(otherwise), type);
            for (int i = 0; i < whens.size() && typmod >= 0; i++) {
                var result = whens.get(i).result();
                typmod = result.type() == type && result.typmod() == typmod ? typmod : -1;
            }
            return typmod;
        }
    }

    record When(Expr condition, Expr result) {}

    /// A placeholder for the operand of the enclosing CASE (PostgreSQL's `CaseTestExpr`).
    ///
    /// @param isDomainValue true for the VALUE of a domain's check, which an inner CASE does not
    ///   hide
    record CaseValue(int type, int typmod, boolean isDomainValue) implements Expr {

        public CaseValue(int type, int typmod) {
            this(type, typmod, false);
        }
    }

    record Coalesce(int type, List<Expr> arguments, int location) implements Expr {
        @Override
        public int typmod() {
            return sharedTypmod(arguments, type);
        }
    }

    record MinMax(boolean isGreatest, int type, List<Expr> arguments, int location)
            implements Expr {
        @Override
        public int typmod() {
            return sharedTypmod(arguments, type);
        }
    }

    /// `x IS [NOT] NULL`; with `isRow` each field of the row is tested.
    record NullTest(Expr argument, boolean isNot, boolean isRow, int location) implements Expr {
        @Override
        public int type() {
            return Oids.BOOL;
        }
    }

    /// `x IS [NOT] TRUE | FALSE | UNKNOWN`; `value` null is UNKNOWN.
    record BooleanTest(Expr argument, @Nullable Boolean value, boolean isNot, int location)
            implements Expr {
        @Override
        public int type() {
            return Oids.BOOL;
        }
    }

    /// ARRAY[…]; with `isNested` the elements are arrays themselves.
    @Copyable
    record ArrayOf(int type, int elementType, boolean isNested, List<Expr> elements, int location)
            implements Expr, ExprArrayOfBuilder.With {
        @Override
        public int typmod() {
            return elements.isEmpty() ? -1 : sharedTypmod(elements, isNested ? type : elementType);
        }
    }

    /// ROW(…), of type `record` or of a composite type.
    record Row(int type, List<Expr> fields, List<String> names, int location) implements Expr {}

    /// An ordered row comparison such as `(a, b) < (c, d)`, with one operator for each column. Row
    /// comparisons with `=` and `<>` become a [Bool] instead.
    record RowCompare(
            RowCompareKind kind, List<Integer> operators, List<Expr> left, List<Expr> right)
            implements Expr {
        @Override
        public int type() {
            return Oids.BOOL;
        }
    }

    /// `a[1]`, `a[1:2]` or `j['x']`. With `value` it is an assignment to the element or slice, and
    /// the result is the whole new container. An omitted bound of a slice is null.
    @Copyable
    record Subscript(
            Expr container,
            List<@Nullable Expr> upper,
            List<@Nullable Expr> lower,
            boolean isSlice,
            @Nullable Expr value,
            int type,
            int typmod,
            int location)
            implements Expr, ExprSubscriptBuilder.With {}

    /// `(row).field`, by attribute number from 1.
    record Field(Expr row, int attribute, int type, int typmod, int location) implements Expr {}

    /// A composite value with some fields replaced, for UPDATE … SET a.b = 1.
    record FieldStore(Expr row, List<Expr> values, List<Integer> attributes, int type)
            implements Expr {}

    /// A cast that changes the type and keeps the value (PostgreSQL's `RelabelType`).
    record Relabel(Expr argument, int type, int typmod, Form form, int location) implements Expr {}

    /// COLLATE, which the planner removes. With `input` it is instead the analyzer's mark on an
    /// argument, which tells the call its collation (PostgreSQL's `inputcollid`) and stays in the
    /// plan.
    ///
    /// @param collation the oid; 0 in a mark if collations conflict, or if the type takes none
    record Collate(Expr argument, int collation, @Nullable Collator input, int location)
            implements Expr {

        /// Returns the collator with which an argument is marked, or else "C".
        public static Collator inputOf(Expr argument) {
            return argument instanceof Collate mark && mark.input != null ? mark.input : Collator.C;
        }

        /// Returns an argument without its mark.
        public static Expr unmarked(Expr argument) {
            return argument instanceof Collate mark && mark.input != null
                    ? mark.argument
                    : argument;
        }

        public Collate with(Expr other) {
            return new Collate(other, collation, input, location);
        }

        @Override
        public int type() {
            return argument.type();
        }

        @Override
        public int typmod() {
            return argument.typmod();
        }
    }

    /// A cast through the text form of the value (PostgreSQL's `CoerceViaIO`).
    record CoerceViaText(Expr argument, int type, int typmod, Form form, int location)
            implements Expr {}

    /// A cast of an array that applies `element` to each element, for which a [CaseValue] stands.
    @Copyable
    record CoerceArray(Expr argument, Expr element, int type, int typmod, Form form, int location)
            implements Expr, ExprCoerceArrayBuilder.With {}

    /// A cast to a domain, which checks the domain's constraints.
    record CoerceToDomain(Expr argument, int type, int typmod, Form form, int location)
            implements Expr {}

    /// `current_date`, `current_user` or a similar keyword; `name` is in lower case.
    record SqlValue(String name, int type, int typmod, int location) implements Expr {}

    /// The next value of the sequence behind an identity column.
    record NextValue(int sequence, int type) implements Expr {}

    /// DEFAULT in VALUES or SET; the analyzer replaces it by the column's default.
    record Default(int type, int typmod, int location) implements Expr {}

    /// In plans only: a column (from 0) of an input row. `input` is 0 for the left or only input,
    /// and 1 for the right input.
    record Slot(int input, int column, int type, int typmod) implements Expr {}

    /// In plans only: sets `parameters` to `arguments`, and runs the statement's subplan number
    /// `plan`. The result is cached while the arguments stay the same; a volatile subplan is cached
    /// only if it has no parameters. With `isHashed`, ANY probes a hash table that the first run
    /// fills.
    ///
    /// @param alternative null except for a correlated EXISTS
    @Copyable
    record SubPlan(
            SubLinkKind kind,
            @Nullable Expr test,
            int plan,
            List<Integer> parameters,
            List<Expr> arguments,
            boolean isHashed,
            boolean isVolatile,
            int type,
            int typmod,
            @Nullable Alternative alternative)
            implements Expr, ExprSubPlanBuilder.With {
        /// A hashed IN that is true exactly where its EXISTS is. It takes over once the correlated
        /// subplan has been evaluated `runs` times.
        public record Alternative(Expr hashed, long runs) {}
    }

    /// One key of an ORDER BY; `operator` is the `<` or `>` that sorts, `equality` its `=`.
    @Copyable
    record SortKey(
            Expr expression,
            int operator,
            int equality,
            boolean isDescending,
            boolean areNullsFirst)
            implements ExprSortKeyBuilder.With {}
}
