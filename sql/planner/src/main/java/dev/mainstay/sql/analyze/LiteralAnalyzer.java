package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Constant;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.Types;

/// Turns literals into constants.
final class LiteralAnalyzer {

    private final AnalysisState analysis;
    private final Formats formats;

    LiteralAnalyzer(AnalysisState analysis) {
        this.analysis = analysis;
        var session = analysis.context.formats();
        this.formats =
                session.withNames(
                        new RegTypeNames(
                                analysis.catalog,
                                analysis.searchPath,
                                session.names(),
                                analysis.isStoredText(),
                                analysis.context.schemas()));
    }

    /// Returns the constant for a literal. A string still has the type `unknown`.
    Expr of(Constant constant, int location) {
        return switch (constant) {
            case Constant.IntegerValue(int value) -> new Expr.Const(Oids.INT4, -1, value, location);
            case Constant.FloatValue(var text) -> number(text, location);
            case Constant.StringValue(var text) -> new Expr.Const(Oids.UNKNOWN, -1, text, location);
            case Constant.BitStringValue(var text) ->
                    new Expr.Const(Oids.BIT, -1, read(Oids.BIT, text, -1, location), location);
            case Constant.BooleanValue(boolean value) ->
                    new Expr.Const(Oids.BOOL, -1, value, location);
            case Constant.NullValue() -> new Expr.Const(Oids.UNKNOWN, -1, null, location);
        };
    }

    private Expr number(String text, int location) {
        var digits = text.startsWith("-") ? text.substring(1) : text;
        if (digits.length() < 20 && digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            try {
                long value = Long.parseLong(text);
                // -2147483648 arrives here, because it fits an int only with its sign.
                return value == (int) value
                        ? new Expr.Const(Oids.INT4, -1, (int) value, location)
                        : new Expr.Const(Oids.INT8, -1, value, location);
            } catch (NumberFormatException _) {
                // Too large for bigint, so it is numeric.
            }
        }
        return new Expr.Const(Oids.NUMERIC, -1, read(Oids.NUMERIC, text, -1, location), location);
    }

    /// Parses a literal's text with the input function of a type, which must not be a domain.
    Object read(int type, String text, int typmod, int location) {
        try {
            var builtIn = Types.ofAnyDatabase(type);
            var codec = (builtIn == null ? analysis.types.type(type) : builtIn).codec();
            return codec.parse(text, typmod, formats);
        } catch (SqlException e) {
            throw e.at(location);
        }
    }
}
