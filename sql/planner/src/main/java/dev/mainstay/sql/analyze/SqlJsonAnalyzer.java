package dev.mainstay.sql.analyze;

import dev.mainstay.sql.analyze.JsonOperands.Result;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.NamedArgExpr;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.ast.JsonClauses;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.BuiltInProcedures;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.SqlJsonForm;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.SqlJsonCalls;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Analyzes IS JSON and the constructors of SQL/JSON, and leaves the forms with a path to
/// [JsonQueryAnalyzer].
final class SqlJsonAnalyzer {

    private static final Set<Integer> PARSED_TYPES =
            Set.of(Oids.BYTEA, Oids.TEXT, Oids.VARCHAR, Oids.UNKNOWN, Oids.JSON, Oids.JSONB);

    private final JsonOperands operands;
    private final QueryScope scope;
    private final SqlJson written;
    private final JsonOptions options;

    private SqlJsonAnalyzer(JsonOperands operands, SqlJson written) {
        this.operands = operands;
        this.written = written;
        scope = operands.scope;
        options = written.clauses().options();
    }

    static Expr analyze(QueryScope scope, SqlJson written) {
        return new SqlJsonAnalyzer(new JsonOperands(scope), written).analyze();
    }

    /// Analyzes a call that matches no function as a form without clauses. Returns null if the call
    /// does not look like one.
    static @Nullable Expr ofCall(QueryScope scope, FuncCall call, List<Expr> arguments) {
        var form =
                call.funcname().size() == 1 ? SqlJsonForm.named(call.funcname().getFirst()) : null;
        if (form == null
                || !fits(form, arguments)
                || arguments.size() != call.args().size()
                || call.args().stream().anyMatch(NamedArgExpr.class::isInstance)
                || call.aggStar()
                || call.aggDistinct()
                || call.funcVariadic()) {
            return null;
        }
        if (form != SqlJsonForm.ARRAYAGG) {
            CallChecks.plain(call);
        }
        var operands = new JsonOperands(scope);
        for (int i = 0; i < arguments.size(); i++) {
            operands.remember(call.args().get(i), arguments.get(i));
        }
        boolean isArray = form == SqlJsonForm.ARRAY || form == SqlJsonForm.ARRAYAGG;
        var clauses = JsonClauses.NONE.flagged(Flag.ABSENT_ON_NULL, isArray).withAggregate(call);
        return new SqlJsonAnalyzer(
                        operands, new SqlJson(form, call.args(), clauses, call.location()))
                .analyze();
    }

    private static boolean fits(SqlJsonForm form, List<Expr> arguments) {
        return switch (form) {
            case EXISTS, VALUE, QUERY -> arguments.size() == 2;
            case OBJECT -> arguments.isEmpty();
            case ARRAY -> true;
            case ARRAYAGG, SCALAR, SERIALIZE -> arguments.size() == 1;
            case PARSE ->
                    arguments.size() == 1 && PARSED_TYPES.contains(arguments.getFirst().type());
            default -> false;
        };
    }

    private Expr analyze() {
        return switch (written.form()) {
            case IS_JSON -> predicate();
            case FORMAT -> operands.formatted(written);
            case EXISTS, VALUE, QUERY -> new JsonQueryAnalyzer(operands, written).function();
            case OBJECT, ARRAY -> written.clauses().name() == null ? container() : arrayOfQuery();
            case OBJECTAGG, ARRAYAGG -> aggregate();
            case PARSE -> parse();
            case SCALAR -> call(new Result(Oids.JSON, -1), arguments());
            case SERIALIZE -> serialize();
            case TABLE, TABLE_PATH, TABLE_COLUMN -> throw new AssertionError(written);
        };
    }

    private Expr call(Result result, List<Expr> arguments) {
        boolean readsText = written.form().readsJsonText();
        boolean isImmutable =
                !operands.isBytes(result.type())
                        && arguments.stream()
                                .map(Expr::type)
                                .allMatch(type ->
                                        readsText ? !operands.isBytes(type) : hasFixedJson(type));
        return JsonOperands.call(
                written, options.with(Flag.IMMUTABLE, isImmutable), result, arguments);
    }

    /// Returns true if the JSON of a type's values depends on no setting. As in PostgreSQL, no
    /// array or row counts.
    private boolean hasFixedJson(int type) {
        var base = operands.types.type(operands.types.base(type));
        return !base.isArray() && BuiltInProcedures.isTextFixed(base, "out");
    }

    private List<Expr> arguments() {
        boolean hasKeys =
                written.form() == SqlJsonForm.OBJECT || written.form() == SqlJsonForm.OBJECTAGG;
        var arguments = new ArrayList<Expr>();
        for (var argument : written.args()) {
            boolean isLiteralKey =
                    hasKeys && arguments.size() % 2 == 0 && argument instanceof Expression.AConst;
            arguments.add(isLiteralKey ? operands.analyze(argument) : operands.value(argument));
        }
        return arguments;
    }

    private Expr predicate() {
        var value = arguments().getFirst();
        if (!operands.isJson(value.type()) && !operands.isEncoded(value.type())) {
            throw SqlErrors.typeMismatch(
                    "cannot use type %s in IS JSON predicate"
                            .formatted(operands.types.name(value.type())));
        }
        return call(new Result(Oids.BOOL, -1), List.of(value));
    }

    private Expr container() {
        var arguments = arguments();
        return call(resultOf(arguments), arguments);
    }

    /// Returns a constructor's type, which by default is jsonb if any argument is.
    private Result resultOf(List<Expr> arguments) {
        boolean hasJsonb = arguments.stream().anyMatch(value -> value.type() == Oids.JSONB);
        var result = operands.returning(written.clauses(), hasJsonb ? Oids.JSONB : Oids.JSON);
        if (!operands.isJson(result.type()) && !operands.isEncoded(result.type())) {
            throw scope.analysis
                    .coercions
                    .cannotCast(Oids.JSON, result.type())
                    .at(written.location() + 1);
        }
        return result;
    }

    private Expr arrayOfQuery() {
        var link = (Expr.SubLink) operands.analyze(written.args().getFirst());
        if (link.query().range.getFirst().columns().size() != 1) {
            throw SqlErrors.syntax("subquery must return only one column")
                    .at(written.location() + 1);
        }
        return link;
    }

    private Expr aggregate() {
        var arguments = arguments();
        var result = resultOf(arguments);
        int type = result.type() == Oids.JSONB ? Oids.JSONB : Oids.JSON;
        var name =
                (type == Oids.JSONB ? "jsonb" : "json")
                        + (written.form() == SqlJsonForm.OBJECTAGG ? "_object_agg" : "_agg")
                        + (options.has(Flag.UNIQUE_KEYS) ? "_unique" : "")
                        + (options.has(Flag.ABSENT_ON_NULL) ? "_strict" : "");
        var call = Objects.requireNonNull(written.clauses().aggregate());
        var procedure = BuiltInProcedures.named(name).getFirst();
        var resolved =
                new FunctionCallAnalyzer.Resolved(call, procedure, type, arguments, null, false);
        return call(result, List.of(FunctionCallAnalyzer.call(scope, resolved, false)));
    }

    private Expr parse() {
        var value = arguments().getFirst();
        int type = value.type();
        if (options.has(Flag.UNIQUE_KEYS)
                && !operands.isEncoded(type)
                && SqlJsonCalls.form(value) != SqlJsonForm.FORMAT) {
            throw SqlErrors.typeMismatch("cannot use non-string types with WITH UNIQUE KEYS clause")
                    .at(written.location() + 1);
        }
        if (!operands.isJson(type) && !operands.isEncoded(type)) {
            throw scope.analysis.coercions.cannotCast(type, Oids.JSON).at(ExprLocations.of(value));
        }
        return call(new Result(Oids.JSON, -1), List.of(value));
    }

    private Expr serialize() {
        var value = arguments().getFirst();
        if (!operands.isJson(value.type()) && !operands.isEncoded(value.type())) {
            throw SqlErrors.typeMismatch(
                            "cannot use non-string types with implicit FORMAT JSON clause")
                    .at(ExprLocations.of(value));
        }
        var result = operands.returning(written.clauses(), Oids.TEXT);
        if (!operands.isEncoded(result.type())) {
            throw SqlErrors.typeMismatch(
                            "cannot use type %s in RETURNING clause of JSON_SERIALIZE()"
                                    .formatted(operands.types.name(result.type())))
                    .withHint("Try returning a string type or bytea.");
        }
        return call(result, List.of(value));
    }
}
