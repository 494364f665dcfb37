package dev.mainstay.sql.ast;

import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A window definition in WINDOW or after OVER.
///
/// @param name the name in WINDOW or in `OVER name`
/// @param refname the window that this window extends: `OVER (refname …)`
/// @param frame null if no frame is written
public record WindowDef(
        @Nullable String name,
        @Nullable String refname,
        List<Expression> partitionClause,
        List<SortBy> orderClause,
        @Nullable Frame frame,
        int location) {

    /// The frame clause. Only the `OFFSET_` bounds have offsets. Without BETWEEN, the frame ends at
    /// the current row.
    public record Frame(
            FrameMode mode,
            FrameBound start,
            @Nullable Expression startOffset,
            FrameBound end,
            @Nullable Expression endOffset,
            FrameExclusion exclusion,
            boolean isBetween) {}
}
