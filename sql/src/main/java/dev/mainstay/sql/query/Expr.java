package dev.mainstay.sql.query;

import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.ValueIdentity;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An expression whose types are known. `type` is the result's oid, `typmod` -1 where there is
/// none; `location` is the place in the statement's text, in characters from 1, 0 for none.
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

    /// The typmod that all have, if all are of this type, else -1.
    static int sharedTypmod(List<Expr> expressions, int type) {
        // Each is asked once, and the others only if it matters: they may be nested.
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

    /// Column `attribute` of entry `entry` (from 1) of the range table `levelsUp` queries outwards.
    /// Attribute 0 is the whole row; negative ones are system columns (-1 ctid, -2 xmin, -3 cmin,
    /// -4 xmax, -5 cmax, -6 tableoid).
    record Var(int entry, int attribute, int type, int typmod, int levelsUp, int location)
            implements Expr {}

    /// `$number` of the statement (`isExecution` false), or a value that a plan hands to a plan
    /// below it.
    record Param(int number, boolean isExecution, int type, int typmod, int location)
            implements Expr {}

    /// How a function call was written, for showing it again.
    enum Form {
        CALL,
        EXPLICIT_CAST,
        IMPLICIT_CAST,
        SQL_SYNTAX
    }

    /// @param isVolatile whether it may give another value each time within one statement
    record FunctionCall(
            int function,
            int type,
            int typmod,
            boolean returnsSet,
            boolean isVariadic,
            boolean isVolatile,
            Form form,
            List<Expr> arguments,
            int location)
            implements Expr {

        /// Of a function that gives one value, the same for the same arguments.
        public FunctionCall(
                int function, int type, int typmod, Form form, List<Expr> arguments, int location) {
            this(function, type, typmod, false, false, false, form, arguments, location);
        }
    }

    /// An operator: one argument for a prefix one, else two. `kind` n ordinary, d IS DISTINCT FROM,
    /// i NULLIF: those take the equality operator.
    record OperatorCall(
            OperatorForm kind,
            int operator,
            int function,
            int type,
            List<Expr> arguments,
            int location)
            implements Expr {
        @Override
        public int typmod() {
            return kind == OperatorForm.NULLIF ? arguments.getFirst().typmod() : -1;
        }
    }

    /// `scalar operator ANY (array)`, with `isAll` ALL.
    record ScalarArrayCall(
            int operator, int function, boolean isAll, Expr scalar, Expr array, int location)
            implements Expr {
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
        /// `row operator ANY (select)`, as IN.
        ANY,
        ALL,
        /// `row operator (select)`.
        ROW_COMPARE,
        /// One value.
        EXPR,
        ARRAY,
        /// ARRAY of a subquery whose column is an array, which adds a dimension; only in plans.
        NESTED_ARRAY,
        /// A common table expression; only in plans.
        CTE
    }

    /// `test` compares [Param]s with `isExecution` and negative numbers (-1 is the first column of
    /// the subquery) with the left-hand side.
    record SubLink(
            SubLinkKind kind, @Nullable Expr test, Query query, int type, int typmod, int location)
            implements Expr {}

    /// An aggregate's call. With `levelsUp` > 0 it belongs to an outer query.
    ///
    /// @param direct the direct arguments of an ordered-set aggregate
    /// @param isStar `count(*)`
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
            implements Expr {

        public AggregateCall withDirect(List<Expr> others) {
            return new AggregateCall(
                    function,
                    type,
                    others,
                    arguments,
                    order,
                    isDistinct,
                    filter,
                    isStar,
                    isVariadic,
                    levelsUp,
                    location);
        }
    }

    /// GROUPING(…); the arguments are expressions of GROUP BY.
    record Grouping(List<Expr> arguments, int levelsUp, int location) implements Expr {
        @Override
        public int type() {
            return Oids.INT4;
        }
    }

    /// A window function's call, or an aggregate's as one; `window` counts [Query#windows] from 0.
    record WindowCall(
            int function,
            int type,
            List<Expr> arguments,
            @Nullable Expr filter,
            boolean isStar,
            boolean isAggregate,
            int window,
            int location)
            implements Expr {}

    /// CASE; with `operand` each condition compares a [CaseValue] with it.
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

    /// The operand of the CASE around it.
    ///
    /// @param isDomainValue whether it is the VALUE of a domain's check, which a CASE does not hide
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
    record ArrayOf(int type, int elementType, boolean isNested, List<Expr> elements, int location)
            implements Expr {}

    /// ROW(…), of type record or a composite one.
    record Row(int type, List<Expr> fields, List<String> names, int location) implements Expr {}

    /// `(a, b) < (c, d)`: an operator a column; `kind` l <, m <=, g >=, h >; = and <> become
    /// [Bool].
    record RowCompare(
            RowCompareKind kind, List<Integer> operators, List<Expr> left, List<Expr> right)
            implements Expr {
        @Override
        public int type() {
            return Oids.BOOL;
        }
    }

    /// `a[1]`, `a[1:2]`, `j['x']`. With `value` it is an assignment to that place, whose result is
    /// the whole new container. A null bound of a slice is left out.
    record Subscript(
            Expr container,
            List<@Nullable Expr> upper,
            List<@Nullable Expr> lower,
            boolean isSlice,
            @Nullable Expr value,
            int type,
            int typmod,
            int location)
            implements Expr {}

    /// `(row).field`, by attribute number from 1.
    record Field(Expr row, int attribute, int type, int typmod, int location) implements Expr {}

    /// A composite value with some fields replaced, for UPDATE … SET a.b = 1.
    record FieldStore(Expr row, List<Expr> values, List<Integer> attributes, int type)
            implements Expr {}

    /// The same value under another type.
    record Relabel(Expr argument, int type, int typmod, Form form, int location) implements Expr {}

    /// COLLATE, as it was written. There is only one order of texts, so it matters to readers
    /// alone.
    record Collate(Expr argument, String collation, int location) implements Expr {
        @Override
        public int type() {
            return argument.type();
        }

        @Override
        public int typmod() {
            return argument.typmod();
        }
    }

    /// By text output and input.
    record CoerceViaText(Expr argument, int type, int typmod, Form form, int location)
            implements Expr {}

    /// Each element by `element`, in which [CaseValue] stands for the element.
    record CoerceArray(Expr argument, Expr element, int type, int typmod, Form form, int location)
            implements Expr {}

    /// Checks a domain's constraints.
    record CoerceToDomain(Expr argument, int type, int typmod, Form form, int location)
            implements Expr {}

    /// `current_date`, `current_user` and their like; `name` as written, in lower case.
    record SqlValue(String name, int type, int typmod, int location) implements Expr {}

    /// The next value of the sequence behind an identity column.
    record NextValue(int sequence, int type) implements Expr {}

    /// DEFAULT in VALUES or SET; the analyzer replaces it by the column's default.
    record Default(int type, int typmod, int location) implements Expr {}

    /// Plans only: column `column` (from 0) of the row of input `input`: 0 left or only, 1 right.
    record Slot(int input, int column, int type, int typmod) implements Expr {}

    /// Plans only: runs plan `plan` of the statement, with `parameters` set before. The result is
    /// cached as long as they stay the same; with `isVolatile` only if there are none. `isHashed`:
    /// ANY by a hash table of the first run.
    record SubPlan(
            SubLinkKind kind,
            @Nullable Expr test,
            int plan,
            List<Integer> parameters,
            List<Expr> arguments,
            boolean isHashed,
            boolean isVolatile,
            int type,
            int typmod)
            implements Expr {}

    /// One key of an ORDER BY; `operator` is the `<` or `>` that sorts, `equality` its `=`.
    record SortKey(
            Expr expression,
            int operator,
            int equality,
            boolean isDescending,
            boolean areNullsFirst) {}
}
