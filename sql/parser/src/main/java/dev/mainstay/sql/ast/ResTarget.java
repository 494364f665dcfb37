package dev.mainstay.sql.ast;

import dev.mainstay.sql.ast.Expression.Indirection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A result column (`val AS name`), a column to insert into (`name` with `indirection`, no `val`)
/// or an assignment of UPDATE (all three).
public record ResTarget(
        @Nullable String name,
        List<Indirection> indirection,
        @Nullable Expression val,
        int location) {}
