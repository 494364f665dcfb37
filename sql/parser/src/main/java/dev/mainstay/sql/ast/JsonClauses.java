package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.FuncCall;
import dev.mainstay.sql.ast.Expression.NamedArgExpr;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.kind.JsonOptions;
import dev.mainstay.sql.kind.JsonOptions.Behavior;
import dev.mainstay.sql.kind.JsonOptions.Flag;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The clauses of an [Expression.SqlJson].
///
/// @param returning the type after RETURNING, or that of a column of JSON_TABLE
/// @param format the FORMAT JSON after that type
/// @param aggregate the ORDER BY, FILTER and OVER of an aggregate
/// @param name the name of a column or a path of JSON_TABLE
@Copyable
public record JsonClauses(
        JsonOptions options,
        List<NamedArgExpr> passing,
        @Nullable TypeName returning,
        @Nullable Format format,
        @Nullable Fallback onEmpty,
        @Nullable Fallback onError,
        @Nullable FuncCall aggregate,
        @Nullable String name)
        implements JsonClausesBuilder.With {

    public static final JsonClauses NONE =
            new JsonClauses(JsonOptions.NONE, List.of(), null, null, null, null, null, null);

    /// `FORMAT JSON [ENCODING UTF8]`
    public record Format(boolean hasEncoding, int location) {}

    /// The words before ON EMPTY or ON ERROR. Only DEFAULT has a `value`.
    public record Fallback(Behavior behavior, @Nullable Expression value, int location) {}

    /// Adds the flag if `isSet`.
    public JsonClauses flagged(Flag flag, boolean isSet) {
        return withOptions(options.with(flag, isSet));
    }
}
