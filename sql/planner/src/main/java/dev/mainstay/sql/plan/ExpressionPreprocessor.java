package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.kind.Volatility;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.OperatorForm;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Rewrites a query's expressions for a [QueryLevel], like PostgreSQL's `preprocess_expression`.
/// Columns are renumbered for the level's range table, outer references become parameters,
/// subqueries are planned and constants are folded. Text locations are removed, so that the same
/// expression compares equal everywhere.
final class ExpressionPreprocessor implements UnaryOperator<Expr> {

    private final QueryLevel level;
    private final NameScope scope;

    /// In the body of an inlined function, the preprocessed arguments of the call; else null.
    private final @Nullable List<Expr> callArguments;

    /// Whether calls and parameters stay as they are: see [#forOutput].
    private final boolean keepsKeys;

    /// @param scope the scope in which the expressions were written: that of `level`, or of an
    ///   inner level whose expression is computed here
    ExpressionPreprocessor(QueryLevel level, NameScope scope) {
        this(level, scope, null, false);
    }

    private ExpressionPreprocessor(
            QueryLevel level,
            NameScope scope,
            @Nullable List<Expr> callArguments,
            boolean keepsKeys) {
        this.keepsKeys = keepsKeys;
        this.level = level;
        this.scope = scope;
        this.callArguments = callArguments;
    }

    /// Returns the preprocessor for the level's select list and HAVING. Grouping sets make their
    /// keys NULL, so they must recognize them there. Inlining and parameter values would make a key
    /// look like another expression, or merge it with the expression around it.
    ExpressionPreprocessor forOutput() {
        return new ExpressionPreprocessor(
                level, scope, null, level.scope.query.groupingSets.size() > 1);
    }

    @Override
    public Expr apply(Expr expression) {
        return switch (expression) {
            case Expr.Var column -> column(column);
            case Expr.Param parameter when !parameter.isExecution() -> parameter(parameter);
            case Expr.FunctionCall call when BuiltInProcedures.of(call.function()) == null ->
                    userFunction(call);
            case Expr.OperatorCall call when isUsers(call) ->
                    apply(asFunctionCall(call, level.planning.context.catalog()));
            case Expr.SubLink link -> new SubPlanPlanner(level, scope).plan(link, this);
            case Expr.AggregateCall call when call.levelsUp() > 0 -> outer(call, call.levelsUp());
            case Expr.Grouping call when call.levelsUp() > 0 -> outer(call, call.levelsUp());
            case Expr.Case choice -> CanonicalExpressions.at(0, foldCase(choice));
            case Expr.Bool bool when bool.kind() != Expr.BoolKind.NOT -> foldAndOr(bool);
            case Expr.Coalesce coalesce -> CanonicalExpressions.at(0, coalesce(coalesce));
            default ->
                    Simplifier.simplify(level.planning.context, withoutLocation(inner(expression)));
        };
    }

    List<Expr> all(List<Expr> expressions) {
        return ExprTree.map(expressions, this);
    }

    @Nullable Expr optional(@Nullable Expr expression) {
        return expression == null ? null : apply(expression);
    }

    private Expr inner(Expr expression) {
        return ExprTree.map(expression, this);
    }

    private Expr parameter(Expr.Param parameter) {
        if (callArguments != null) {
            return callArguments.get(parameter.number() - 1);
        }
        var value = keepsKeys ? null : level.planning.context.argument(parameter);
        return value == null ? withoutLocation(parameter) : value;
    }

    static boolean isUsers(Expr.OperatorCall call) {
        return call.kind() == OperatorForm.PLAIN && BuiltInOperators.of(call.operator()) == null;
    }

    /// Replaces a user's operator by its function, which can be inlined.
    static Expr asFunctionCall(Expr.OperatorCall call, CatalogView catalog) {
        boolean isVolatile =
                ProcedureCatalog.get(catalog, call.function()).volatility() == Volatility.VOLATILE;
        return new Expr.FunctionCall(
                call.function(),
                call.type(),
                -1,
                false,
                false,
                isVolatile,
                Expr.Form.CALL,
                call.arguments(),
                null,
                call.location());
    }

    private Expr userFunction(Expr.FunctionCall written) {
        var call = (Expr.FunctionCall) inner(written);
        var body = new ExpressionPreprocessor(level, scope, call.arguments(), false);
        var inlined = keepsKeys ? null : level.planning.inlining.inline(call, true, body);
        return inlined == null ? withoutLocation(call) : inlined;
    }

    /// Removes the text location. A volatile call gets a unique number instead, so that it equals
    /// no other call, unless it repeats a call in GROUP BY.
    private Expr withoutLocation(Expr expression) {
        if (VolatilityCheck.isVolatileItself(expression)) {
            level.isVolatile = true;
            var key =
                    level.volatileKeys.isEmpty()
                            ? null
                            : level.volatileKeys.get(CanonicalExpressions.at(0, expression));
            return key != null
                    ? key
                    : CanonicalExpressions.at(level.planning.newStamp(), expression);
        }
        return CanonicalExpressions.at(0, expression);
    }

    private Expr column(Expr.Var column) {
        var at = scope.up(column.levelsUp());
        var here =
                at.level.column(
                        column.with()
                                .entry(column.entry() + at.offset)
                                .levelsUp(0)
                                .location(0)
                                .build());
        return at.level == level ? here : level.parameter(at.level, here);
    }

    /// Handles an aggregate that belongs to an outer query: that query computes it and passes it
    /// down as a parameter.
    private Expr outer(Expr call, int levelsUp) {
        var owner = scope.up(levelsUp).level;
        var moved =
                switch (call) {
                    case Expr.AggregateCall e -> e.with().levelsUp(0).location(0).build();
                    case Expr.Grouping e -> new Expr.Grouping(e.arguments(), 0, 0);
                    default -> throw new IllegalStateException("not an aggregate");
                };
        var prepared = new ExpressionPreprocessor(owner, scope).forOutput().apply(moved);
        return owner == level ? prepared : level.parameter(owner, prepared);
    }

    /// Substitutes the constant operand of a CASE into one of its WHEN conditions.
    private static Expr withOperand(@Nullable Expr operand, Expr condition) {
        if (!(operand instanceof Expr.Const)) {
            return condition;
        }
        return switch (condition) {
            case Expr.CaseValue _ -> operand;
            // In these two a CaseValue stands for their own operand, or for an element.
            case Expr.Case _ -> condition;
            case Expr.CoerceArray e -> e.withArgument(withOperand(operand, e.argument()));
            default -> ExprTree.map(condition, child -> withOperand(operand, child));
        };
    }

    /// Folds AND or OR, and skips the arguments after a constant that decides the result.
    private Expr foldAndOr(Expr.Bool bool) {
        boolean ending = bool.kind() == Expr.BoolKind.OR;
        var arguments = new ArrayList<Expr>(bool.arguments().size());
        for (var argument : bool.arguments()) {
            var prepared = apply(argument);
            if (prepared instanceof Expr.Const known
                    && Boolean.valueOf(ending).equals(known.value())) {
                return prepared;
            }
            arguments.add(prepared);
        }
        return Simplifier.simplify(
                level.planning.context, new Expr.Bool(bool.kind(), arguments, 0));
    }

    /// Folds COALESCE, and skips the arguments after a non-null constant.
    private Expr coalesce(Expr.Coalesce coalesce) {
        var arguments = new ArrayList<Expr>();
        for (var argument : coalesce.arguments()) {
            var prepared = apply(argument);
            arguments.add(prepared);
            if (prepared instanceof Expr.Const known && known.value() != null) {
                break;
            }
        }
        return Simplifier.simplify(
                level.planning.context, new Expr.Coalesce(coalesce.type(), arguments, 0));
    }

    /// Folds CASE without touching unreachable results: `CASE WHEN false THEN 1/0 END` is no error.
    private Expr foldCase(Expr.Case choice) {
        var operand = optional(choice.operand());
        var whens = new ArrayList<Expr.When>();
        for (var when : choice.whens()) {
            var condition = apply(withOperand(operand, when.condition()));
            if (condition instanceof Expr.Const known) {
                if (Boolean.TRUE.equals(known.value())) {
                    var result = apply(when.result());
                    return whens.isEmpty()
                            ? result
                            : new Expr.Case(operand, whens, result, choice.type(), 0);
                }
                continue;
            }
            whens.add(new Expr.When(condition, apply(when.result())));
        }
        var otherwise = optional(choice.otherwise());
        if (whens.isEmpty()) {
            return otherwise == null
                    ? new Expr.Const(choice.type(), choice.typmod(), null, 0)
                    : otherwise;
        }
        return new Expr.Case(operand, whens, otherwise, choice.type(), 0);
    }
}
