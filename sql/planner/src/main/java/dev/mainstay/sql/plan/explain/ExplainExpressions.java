package dev.mainstay.sql.plan.explain;

import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.UserOperator;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.function.CastCatalog;
import dev.mainstay.sql.function.ProcedureCatalog;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.SqlJsonCalls;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.TypeNames;
import dev.mainstay.sql.type.Types;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Formats the expressions of a plan as SQL, fully parenthesized as PostgreSQL's EXPLAIN does.
final class ExplainExpressions {

    private final CatalogView catalog;
    private final @Nullable PlanOutline outline;
    private final Function<Expr, String> names;

    /// @param outline null to show the constants
    /// @param names returns the text for an [Expr.Slot] or an execution [Expr.Param]
    ExplainExpressions(
            CatalogView catalog, @Nullable PlanOutline outline, Function<Expr, String> names) {
        this.catalog = catalog;
        this.outline = outline;
        this.names = names;
    }

    String of(Expr expression) {
        return outline == null || outline.takeExpression() ? whole(expression) : "...";
    }

    private String whole(Expr expression) {
        return switch (expression) {
            case Expr.Slot _ -> names.apply(expression);
            case Expr.Param e -> e.isExecution() ? names.apply(e) : "$" + e.number();
            case Expr.Const e -> outline == null ? constant(e) : "?";
            case Expr.Var e -> "column" + e.attribute();
            case Expr.FunctionCall e when SqlJsonCalls.form(e) != null ->
                    ExplainSqlJson.of(e, this, catalog);
            case Expr.FunctionCall e -> call(e);
            case Expr.OperatorCall e -> operator(e);
            case Expr.ScalarArrayCall e ->
                    "(%s %s %s (%s))"
                            .formatted(
                                    of(e.scalar()),
                                    name(e.operator()),
                                    e.isAll() ? "ALL" : "ANY",
                                    of(e.array()));
            case Expr.Bool e ->
                    e.kind() == Expr.BoolKind.NOT
                            ? "(NOT " + of(e.arguments().getFirst()) + ")"
                            : "(" + list(e.arguments(), " " + e.kind() + " ") + ")";
            case Expr.NullTest e ->
                    "(" + of(e.argument()) + (e.isNot() ? " IS NOT NULL)" : " IS NULL)");
            case Expr.BooleanTest e ->
                    "(%s IS %s%s)"
                            .formatted(
                                    of(e.argument()),
                                    e.isNot() ? "NOT " : "",
                                    e.value() == null ? "UNKNOWN" : truth(e.value()));
            case Expr.Relabel e -> cast(e.argument(), e.type(), e.typmod());
            case Expr.CoerceViaText e -> cast(e.argument(), e.type(), e.typmod());
            case Expr.CoerceArray e -> cast(e.argument(), e.type(), e.typmod());
            case Expr.CoerceToDomain e -> cast(e.argument(), e.type(), e.typmod());
            case Expr.AggregateCall _, Expr.WindowCall _, Expr.Grouping _ -> aggregate(expression);
            case Expr.SubPlan e -> subPlan(e);
            case Expr.SubLink _ -> "(SubQuery)";
            case Expr.Case e -> choice(e);
            case Expr.CaseValue _ -> "CASE_TEST_EXPR";
            case Expr.Coalesce e -> "COALESCE(" + list(e.arguments(), ", ") + ")";
            case Expr.MinMax e ->
                    (e.isGreatest() ? "GREATEST(" : "LEAST(") + list(e.arguments(), ", ") + ")";
            case Expr.ArrayOf e -> "ARRAY[" + list(e.elements(), ", ") + "]";
            case Expr.Row e -> "ROW(" + list(e.fields(), ", ") + ")";
            case Expr.RowCompare e ->
                    "(ROW(%s) %s ROW(%s))"
                            .formatted(
                                    list(e.left(), ", "),
                                    BuiltInOperators.get(e.operators().getFirst()).name(),
                                    list(e.right(), ", "));
            case Expr.Subscript e -> subscript(e);
            case Expr.Field e -> "(" + of(e.row()) + ").f" + e.attribute();
            case Expr.FieldStore e -> "ROW(" + list(e.values(), ", ") + ")";
            case Expr.SqlValue e -> e.name().toUpperCase(java.util.Locale.ROOT);
            case Expr.NextValue e -> "nextval('" + relation(e.sequence()) + "'::regclass)";
            case Expr.Collate e -> of(e.argument());
            case Expr.Default _ -> "DEFAULT";
        };
    }

    private static String truth(boolean value) {
        return value ? "TRUE" : "FALSE";
    }

    private String list(List<Expr> expressions, String separator) {
        var joiner = new StringJoiner(separator);
        expressions.forEach(expression -> joiner.add(of(expression)));
        return joiner.toString();
    }

    private String relation(int oid) {
        var relation = catalog.relation(oid);
        return relation == null ? Integer.toString(oid) : relation.name();
    }

    private static String subPlan(Expr.SubPlan plan) {
        int number = plan.plan() + 1;
        if (plan.parameters().isEmpty() && plan.test() == null) {
            return "$" + plan.plan();
        }
        if (plan.alternative() != null
                && plan.alternative().hashed() instanceof Expr.SubPlan hashed) {
            return "(alternatives: SubPlan %d or hashed SubPlan %d)"
                    .formatted(number, hashed.plan() + 1);
        }
        return plan.isHashed() ? "(hashed SubPlan " + number + ")" : "(SubPlan " + number + ")";
    }

    private String choice(Expr.Case choice) {
        var text = new StringBuilder("CASE");
        if (choice.operand() != null) {
            text.append(' ').append(of(choice.operand()));
        }
        for (var when : choice.whens()) {
            var condition = when.condition();
            boolean isValue = choice.operand() != null && condition instanceof Expr.OperatorCall;
            text.append(" WHEN ")
                    .append(
                            isValue
                                    ? of(((Expr.OperatorCall) condition).arguments().getLast())
                                    : of(condition))
                    .append(" THEN ")
                    .append(of(when.result()));
        }
        if (choice.otherwise() != null) {
            text.append(" ELSE ").append(of(choice.otherwise()));
        }
        return text.append(" END").toString();
    }

    private String subscript(Expr.Subscript e) {
        var text = new StringBuilder(of(e.container()));
        for (int i = 0; i < e.upper().size(); i++) {
            var upper = e.upper().get(i);
            text.append('[');
            if (e.isSlice()) {
                var lower = e.lower().get(i);
                text.append(lower == null ? "" : of(lower)).append(':');
            }
            text.append(upper == null ? "" : of(upper)).append(']');
        }
        return text.toString();
    }

    private String operator(Expr.OperatorCall call) {
        var operator = name(call.operator());
        var arguments = call.arguments();
        if (arguments.size() == 1) {
            return "(" + operator + " " + of(arguments.getFirst()) + ")";
        }
        return switch (call.kind()) {
            case IS_DISTINCT_FROM -> "(" + list(arguments, " IS DISTINCT FROM ") + ")";
            case NULLIF -> "NULLIF(" + list(arguments, ", ") + ")";
            case PLAIN -> "(" + list(arguments, " " + operator + " ") + ")";
        };
    }

    private String call(Expr.FunctionCall call) {
        if (isCast(call)) {
            return cast(call.arguments().getFirst(), call.type(), call.typmod());
        }
        return ProcedureCatalog.get(catalog, call.function()).name()
                + (call.isVariadic() ? "(VARIADIC " : "(")
                + list(call.arguments(), ", ")
                + ")";
    }

    private String name(int operator) {
        var own = UserOperator.find(catalog, operator);
        return own == null ? BuiltInOperators.get(operator).name() : own.name();
    }

    private boolean isCast(Expr.FunctionCall call) {
        if (call.arguments().isEmpty()) {
            return false;
        }
        var cast = CastCatalog.of(catalog, call.arguments().getFirst().type(), call.type());
        return cast != null && cast.function() == call.function();
    }

    private String aggregate(Expr expression) {
        return switch (expression) {
            case Expr.AggregateCall e -> {
                var text =
                        new StringBuilder(ProcedureCatalog.get(catalog, e.function()).name())
                                .append('(');
                text.append(e.isDistinct() ? "DISTINCT " : "")
                        .append(e.isStar() ? "*" : list(e.arguments(), ", "));
                if (!e.order().isEmpty()) {
                    text.append(" ORDER BY ").append(keys(e.order()));
                }
                text.append(')');
                if (e.filter() != null) {
                    text.append(" FILTER (WHERE ").append(of(e.filter())).append(')');
                }
                yield text.toString();
            }
            case Expr.WindowCall e ->
                    ProcedureCatalog.get(catalog, e.function()).name()
                            + "("
                            + (e.isStar() ? "*" : list(e.arguments(), ", "))
                            + ") OVER (?)";
            default -> "GROUPING()";
        };
    }

    private String keys(List<Expr.SortKey> keys) {
        var joiner = new StringJoiner(", ");
        keys.forEach(key -> joiner.add(key(key)));
        return joiner.toString();
    }

    /// Formats a sort key, with its direction and NULLS order unless they are the defaults.
    String key(Expr.SortKey key) {
        var text = of(key.expression());
        var operator = BuiltInOperators.of(key.operator());
        boolean isDescending = operator != null && operator.name().equals(">");
        if (isDescending) {
            return text + (key.areNullsFirst() ? " DESC" : " DESC NULLS LAST");
        }
        return key.areNullsFirst() ? text + " NULLS FIRST" : text;
    }

    private String cast(Expr value, int type, int typmod) {
        var inner = of(value);
        var target = type(type);
        return "(%s)::%s"
                .formatted(
                        inner,
                        target == null ? Integer.toString(type) : TypeNames.format(target, typmod));
    }

    private @Nullable PgType type(int oid) {
        var known = Types.of(oid);
        return known == null ? catalog.type(oid) : known;
    }

    private String constant(Expr.Const constant) {
        var type = type(constant.type());
        if (type == null) {
            return String.valueOf(constant.value());
        }
        var name = TypeNames.format(type, constant.typmod());
        if (constant.value() == null) {
            return "NULL::" + name;
        }
        var formats = Formats.DEFAULT.withNames(new RegTypeNames(catalog));
        var text = type.codec().format(constant.value(), formats);
        boolean isNumber =
                (constant.type() == Oids.INT4 || constant.type() == Oids.NUMERIC)
                        && Character.isDigit(text.charAt(0))
                        && (constant.type() == Oids.INT4 || text.contains("."));
        if (isNumber || constant.type() == Oids.BOOL) {
            return constant.type() == Oids.BOOL ? constant.value().toString() : text;
        }
        return "'" + text.replace("'", "''") + "'::" + name;
    }
}
