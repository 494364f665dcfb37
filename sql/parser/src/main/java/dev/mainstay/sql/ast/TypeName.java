package dev.mainstay.sql.ast;

import dev.mainstay.sql.kind.Copyable;
import java.util.List;

/// A type as written. The parser has translated SQL's standard names: `integer` is
/// `pg_catalog.int4`.
///
/// @param setof SETOF, or TABLE(…) as a function's result
/// @param pctType `name%TYPE`, where the name is that of a column
/// @param typmods the modifiers in parentheses; for `interval` the mask of its fields comes first
/// @param arrayBounds one bound for each dimension, -1 where none is written
@Copyable
public record TypeName(
        List<String> names,
        boolean setof,
        boolean pctType,
        List<Expression> typmods,
        List<Integer> arrayBounds,
        int location)
        implements DefElem.Value, TypeNameBuilder.With {

    @Override
    public String text() {
        return String.join(".", names) + "[]".repeat(arrayBounds.size());
    }
}
