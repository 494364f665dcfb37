package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.JsonOperands.Result;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.ast.JsonClauses;
import dev.mainstay.sql.ast.JsonClauses.Fallback;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Analyzes one JSON_EXISTS, JSON_VALUE or JSON_QUERY, or one column of JSON_TABLE.
final class JsonQueryAnalyzer {

    /// The methods whose results, or whose comparisons, may depend on the time zone.
    private static final Pattern TIME_METHODS = Pattern.compile("\\.(date|time)\\w*\\(");

    private static final Set<Integer> SCALARS =
            Set.of(
                    Oids.BOOL,
                    Oids.INT2,
                    Oids.INT4,
                    Oids.INT8,
                    Oids.NUMERIC,
                    Oids.FLOAT4,
                    Oids.FLOAT8);

    private static final Expr NO_DEFAULT = new Expr.Const(Oids.BOOL, -1, null, 0);

    private final JsonOperands operands;
    private final AnalysisState analysis;
    private final SqlJson written;
    private final JsonClauses clauses;
    private final Result result;
    private final JsonOptions options;
    private final SqlJsonForm form;

    JsonQueryAnalyzer(JsonOperands operands, SqlJson written) {
        this.operands = operands;
        this.written = written;
        analysis = operands.scope.analysis;
        clauses = written.clauses();
        result =
                operands.returning(
                        clauses,
                        switch (written.form()) {
                            case EXISTS -> Oids.BOOL;
                            case VALUE -> Oids.TEXT;
                            case QUERY -> Oids.JSONB;
                            default -> Oids.INT4;
                        });
        boolean isColumn = written.form() == SqlJsonForm.TABLE_COLUMN;
        options =
                clauses.options().with(Flag.QUERY_COLUMN, isColumn && isStructured(result.type()));
        form = isColumn ? options.columnForm() : written.form();
    }

    private boolean isStructured(int type) {
        return operands.isJson(type)
                || operands.types.isArrayOrItsDomain(type)
                || operands.types.isComposite(type);
    }

    Expr function() {
        var document = operands.document(written.args().getFirst());
        var path = path(operands, operands.analyze(written.args().getLast()));
        var passing = operands.passing(clauses);
        boolean isImmutable =
                path instanceof Expr.Const known
                        && !hasTimeMethod(known)
                        && passing.stream().allMatch(value -> isPassedAsItIs(value.type()));
        return call(
                options.with(Flag.IMMUTABLE, isImmutable), result.type(), document, path, passing);
    }

    /// Returns whether a variable's value is independent of settings. PostgreSQL converts all other
    /// types but dates and times by the stable function `to_jsonb`, even a domain over a number.
    private boolean isPassedAsItIs(int type) {
        return SCALARS.contains(type) || operands.isString(type) || operands.isJson(type);
    }

    private static boolean hasTimeMethod(Expr.Const path) {
        var value = path.value();
        return value != null
                && TIME_METHODS
                        .matcher(Types.get(Oids.JSONPATH).codec().format(value, Formats.DEFAULT))
                        .find();
    }

    Expr column(String name) {
        var path =
                written.args().isEmpty()
                        ? new Expr.Const(
                                Oids.UNKNOWN,
                                -1,
                                "$.\"" + name.replace("\\", "\\\\").replace("\"", "\\\"") + "\"",
                                0)
                        : operands.analyze(written.args().getFirst());
        var typed = new Expr.Const(result.type(), result.typmod(), null, 0);
        return call(
                options,
                Oids.INTERNAL,
                typed,
                path(operands, path),
                List.of(JsonOperands.name(name)));
    }

    Result result() {
        return result;
    }

    static Expr path(JsonOperands operands, Expr value) {
        var mode = CoercionMode.explicit(0).asImplicit();
        var path = operands.scope.analysis.coercions.toTarget(value, Oids.JSONPATH, -1, mode);
        if (path == null) {
            throw SqlErrors.typeMismatch(
                            "JSON path expression must be of type jsonpath, not of type "
                                    + operands.types.name(value.type()))
                    .at(ExprLocations.of(value));
        }
        return path;
    }

    private Expr call(JsonOptions flags, int type, Expr first, Expr path, List<Expr> rest) {
        checkClauses();
        var onEmpty = behavior(clauses.onEmpty(), "ON EMPTY");
        var onError = behavior(clauses.onError(), "ON ERROR");
        var arguments =
                new ArrayList<>(
                        List.of(
                                first,
                                path,
                                defaultOf(clauses.onEmpty()),
                                defaultOf(clauses.onError())));
        arguments.addAll(rest);
        return JsonOperands.call(
                written,
                flags.withBehaviors(onEmpty, onError),
                new Result(type, result.typmod()),
                arguments);
    }

    private void checkClauses() {
        var format = clauses.format();
        if (format != null && form == SqlJsonForm.VALUE) {
            throw SqlErrors.syntax("cannot specify FORMAT JSON in RETURNING clause of JSON_VALUE()")
                    .at(format.location() + 1);
        }
        if (format != null
                && !operands.isJson(result.type())
                && !operands.isEncoded(result.type())) {
            throw SqlErrors.notSupported("cannot use JSON format with non-string output types")
                    .at(format.location() + 1);
        }
        if (options.has(Flag.WRAPPER) && options.has(Flag.OMIT_QUOTES)) {
            throw SqlErrors.syntax(
                            "SQL/JSON QUOTES behavior must not be specified when WITH WRAPPER is"
                                    + " used")
                    .at(written.location() + 1);
        }
    }

    private Behavior behavior(@Nullable Fallback fallback, String clause) {
        if (fallback == null) {
            return form == SqlJsonForm.EXISTS ? Behavior.FALSE : Behavior.NULL;
        }
        boolean isAllowed =
                switch (fallback.behavior()) {
                    case ERROR -> true;
                    case TRUE, FALSE, UNKNOWN -> form == SqlJsonForm.EXISTS;
                    case NULL, DEFAULT -> form != SqlJsonForm.EXISTS;
                    case EMPTY_ARRAY, EMPTY_OBJECT -> form == SqlJsonForm.QUERY;
                };
        if (!isAllowed) {
            throw invalid(clause).at(fallback.location() + 1);
        }
        return fallback.behavior();
    }

    private SqlException invalid(String clause) {
        var allowed =
                switch (form) {
                    case EXISTS -> "TRUE, FALSE, or UNKNOWN";
                    case VALUE -> "NULL, or DEFAULT expression";
                    default -> "NULL, EMPTY ARRAY, EMPTY OBJECT, or DEFAULT expression";
                };
        var columns =
                switch (form) {
                    case EXISTS -> "EXISTS columns";
                    case VALUE -> "scalar columns";
                    default -> "formatted columns";
                };
        var name = clauses.name();
        return SqlErrors.syntax(
                        "invalid "
                                + clause
                                + " behavior"
                                + (name == null ? "" : " for column \"" + name + "\""))
                .withDetail(
                        "Only ERROR, %s is allowed in %s for %s."
                                .formatted(
                                        allowed,
                                        clause,
                                        name == null ? form.keyword() + "()" : columns));
    }

    /// Analyzes a DEFAULT. It gets the result's type, except that NULL and jsonb are converted when
    /// they are used.
    private Expr defaultOf(@Nullable Fallback fallback) {
        var expression = fallback == null ? null : fallback.value();
        if (expression == null) {
            return NO_DEFAULT;
        }
        var value = operands.analyze(expression);
        checkDefault(value);
        if (value.type() == Oids.JSONB
                || (value instanceof Expr.Const known && known.value() == null)) {
            return value;
        }
        // An explicit cast would cut a string that is too long.
        boolean hasLength =
                operands.isString(result.type())
                        || operands.types.category(result.type()) == TypeCategory.BIT_STRING;
        var mode = hasLength ? CoercionMode.assignment(0) : CoercionMode.explicit(0);
        var converted = analysis.coercions.toTarget(value, result.type(), result.typmod(), mode);
        if (converted == null) {
            var target = operands.types.name(result.type());
            throw new SqlException(
                            SqlState.CANNOT_COERCE,
                            "cannot cast behavior expression of type %s to %s"
                                    .formatted(operands.types.name(value.type()), target))
                    .withHint(
                            "You will need to explicitly cast the expression to type "
                                    + target
                                    + ".")
                    .at(ExprLocations.of(value));
        }
        return converted;
    }

    private static void checkDefault(Expr value) {
        String problem = null;
        if (!isSimple(value)) {
            problem =
                    "can only specify a constant, non-aggregate function, or operator expression"
                            + " for DEFAULT";
        } else if (ExprTree.contains(value, Expr.Var.class::isInstance)) {
            problem = "DEFAULT expression must not contain column references";
        } else if (SetReturningCalls.isIn(value)) {
            problem = "DEFAULT expression must not return a set";
        }
        if (problem != null) {
            throw SqlErrors.typeMismatch(problem).at(ExprLocations.of(value));
        }
    }

    private static boolean isSimple(Expr value) {
        return switch (value) {
            case Expr.Const _, Expr.FunctionCall _, Expr.OperatorCall _ -> true;
            case Expr.Relabel cast -> isSimple(cast.argument());
            case Expr.CoerceViaText cast -> isSimple(cast.argument());
            case Expr.CoerceArray cast -> isSimple(cast.argument());
            case Expr.CoerceToDomain cast -> isSimple(cast.argument());
            case Expr.Collate collate -> isSimple(collate.argument());
            default -> false;
        };
    }
}
