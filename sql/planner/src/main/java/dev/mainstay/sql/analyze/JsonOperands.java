package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.Expression.SqlJson;
import dev.mainstay.sql.ast.JsonClauses;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import dev.mainstay.sql.kind.TypeCategory;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;

/// Analyzes what the forms of SQL/JSON share: their operands with FORMAT JSON, and RETURNING. It
/// also builds the calls that [SqlJsonForm] describes.
final class JsonOperands {

    /// The type that a form returns.
    record Result(int type, int typmod) {}

    final QueryScope scope;
    final TypeCatalog types;

    /// The arguments of an ordinary call that has turned out to be a form. Analyzing them again
    /// would take exponential time in nested calls.
    private final IdentityHashMap<Expression, Expr> analyzed = new IdentityHashMap<>();

    JsonOperands(QueryScope scope) {
        this.scope = scope;
        types = scope.analysis.types;
    }

    void remember(Expression written, Expr value) {
        analyzed.put(written, value);
    }

    Expr analyze(Expression written) {
        var known = analyzed.get(written);
        return known == null ? ExpressionAnalyzer.analyze(scope, written) : known;
    }

    /// Analyzes a value. An untyped value becomes text.
    Expr value(Expression written) {
        var value = analyze(written);
        return value.type() == Oids.UNKNOWN ? TargetListAnalyzer.asText(scope, value) : value;
    }

    /// Analyzes `value FORMAT JSON`.
    Expr formatted(SqlJson format) {
        var value = value(format.args().getFirst());
        var options = format.clauses().options();
        if (options.has(Flag.ENCODING) && value.type() != Oids.BYTEA) {
            throw SqlErrors.typeMismatch(
                            "JSON ENCODING clause is only allowed for bytea input type")
                    .at(format.location() + 1);
        }
        if (isJson(value.type())) {
            return value;
        }
        if (!isEncoded(value.type())) {
            throw SqlErrors.typeMismatch(
                            "cannot use non-string types with explicit FORMAT JSON clause")
                    .at(format.location() + 1);
        }
        return call(
                format,
                options.with(Flag.IMMUTABLE, !isBytes(value.type())),
                new Result(Oids.JSON, -1),
                List.of(value));
    }

    /// Analyzes the document that a path searches.
    Expr document(Expression written) {
        var document = value(written);
        if (!isJson(document.type()) && !isString(document.type())) {
            throw scope.analysis
                    .coercions
                    .cannotCast(document.type(), Oids.JSONB)
                    .at(ExprLocations.of(document));
        }
        return document;
    }

    /// Returns the name and the value of each variable.
    List<Expr> passing(JsonClauses clauses) {
        var arguments = new ArrayList<Expr>();
        for (var variable : clauses.passing()) {
            arguments.add(name(variable.name()));
            arguments.add(value(variable.arg()));
        }
        return arguments;
    }

    static Expr name(String name) {
        return new Expr.Const(Oids.TEXT, -1, name, 0);
    }

    boolean isJson(int type) {
        return types.base(type) == Oids.JSON || types.base(type) == Oids.JSONB;
    }

    boolean isString(int type) {
        return types.category(type) == TypeCategory.STRING;
    }

    /// Returns true for the types that can hold the text of a JSON value: strings and bytea.
    boolean isEncoded(int type) {
        return isString(type) || isBytes(type);
    }

    /// Returns true for bytea. PostgreSQL's conversions between bytes and text are only stable.
    boolean isBytes(int type) {
        return types.base(type) == Oids.BYTEA;
    }

    /// Returns the type after RETURNING, or `otherwise` without that clause.
    Result returning(JsonClauses clauses, int otherwise) {
        var written = clauses.returning();
        if (written == null) {
            return new Result(otherwise, -1);
        }
        var found =
                TypeResolver.resolve(written, scope.analysis.catalog, scope.analysis.searchPath);
        if (written.setof() || types.type(found.type()).kind() == TypeKind.PSEUDO) {
            throw SqlErrors.notSupported(
                    "returning %s is not supported in SQL/JSON functions"
                            .formatted(written.setof() ? "SETOF types" : "pseudo-types"));
        }
        var format = clauses.format();
        if (format != null && format.hasEncoding() && found.type() != Oids.BYTEA) {
            throw SqlErrors.notSupported("cannot set JSON encoding for non-bytea output types")
                    .at(format.location() + 1);
        }
        return new Result(found.type(), found.typmod());
    }

    static Expr.FunctionCall call(
            SqlJson written, JsonOptions options, Result result, List<Expr> operands) {
        var arguments = new ArrayList<Expr>();
        arguments.add(new Expr.Const(Oids.INT8, -1, options.withTypmod(result.typmod()).bits(), 0));
        arguments.addAll(operands);
        return new Expr.FunctionCall(
                written.form().oid(),
                result.type(),
                result.typmod(),
                Expr.Form.SQL_SYNTAX,
                arguments,
                written.location() + 1);
    }
}
