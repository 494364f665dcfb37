package dev.mainstay.sql.ast;

import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An item of WINDOW, or what follows OVER.
///
/// @param name the name in WINDOW, or that of `OVER name`
/// @param refname the window that this one builds on: `OVER (refname …)`
/// @param frame null where none is written
public record WindowDef(
        @Nullable String name,
        @Nullable String refname,
        List<Expression> partitionClause,
        List<SortBy> orderClause,
        @Nullable Frame frame,
        int location) {

    /// Which rows around the current one count. Offsets go with the `OFFSET_` bounds; without
    /// BETWEEN only the start is written, and the current row is the end.
    public record Frame(
            FrameMode mode,
            FrameBound start,
            @Nullable Expression startOffset,
            FrameBound end,
            @Nullable Expression endOffset,
            FrameExclusion exclusion,
            boolean isBetween) {}
}
