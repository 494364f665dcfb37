package dev.mainstay.sql.parse;

import static dev.mainstay.sql.parse.Token.*;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.SortBy;
import dev.mainstay.sql.ast.WindowDef;
import dev.mainstay.sql.ast.WindowDef.Frame;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses window definitions, in WINDOW and after OVER.
final class WindowParser {

    private WindowParser() {}

    /// Parses an optional WINDOW clause.
    static List<WindowDef> clause(Tokens t) {
        if (!t.accept(WINDOW)) {
            return List.of();
        }
        var windows = new ArrayList<WindowDef>();
        do {
            var name = NameParser.column(t);
            t.expect(AS);
            windows.add(specification(t, name));
        } while (t.accept(COMMA));
        return windows;
    }

    /// `([name] [PARTITION BY …] [ORDER BY …] [frame])`
    static WindowDef specification(Tokens t, @Nullable String name) {
        var location = t.location();
        t.expect(LPAREN);
        var isName =
                t.peek().isColumnName()
                        && !t.is(PARTITION)
                        && !t.is(RANGE)
                        && !t.is(ROWS)
                        && !t.is(GROUPS);
        var base = isName ? t.take() : null;
        List<Expression> partition = List.of();
        if (t.accept(PARTITION)) {
            t.expect(BY);
            partition = ExpressionParser.list(t);
        }
        List<SortBy> order = t.is(ORDER) ? SelectParser.orderBy(t) : List.of();
        var frame = frame(t);
        t.expect(RPAREN);
        return new WindowDef(name, base, partition, order, frame, location);
    }

    private record Edge(FrameBound bound, @Nullable Expression offset, int location) {}

    private static @Nullable Frame frame(Tokens t) {
        var mode =
                switch (t.peek()) {
                    case RANGE -> FrameMode.RANGE;
                    case ROWS -> FrameMode.ROWS;
                    case GROUPS -> FrameMode.GROUPS;
                    default -> null;
                };
        if (mode == null) {
            return null;
        }
        t.skip();
        var isBetween = t.is(BETWEEN);
        Edge start;
        Edge end;
        if (t.accept(BETWEEN)) {
            start = edge(t);
            t.expect(AND);
            end = edge(t);
            check(start, end);
        } else {
            start = edge(t);
            end = new Edge(FrameBound.CURRENT_ROW, null, -1);
            if (start.bound == FrameBound.UNBOUNDED_FOLLOWING) {
                throw refused("frame start cannot be UNBOUNDED FOLLOWING", start);
            }
            if (start.bound == FrameBound.OFFSET_FOLLOWING) {
                throw refused(
                        "frame starting from following row cannot end with current row", start);
            }
        }
        return new Frame(
                mode, start.bound, start.offset, end.bound, end.offset, exclusion(t), isBetween);
    }

    private static void check(Edge start, Edge end) {
        if (start.bound == FrameBound.UNBOUNDED_FOLLOWING) {
            throw refused("frame start cannot be UNBOUNDED FOLLOWING", start);
        }
        if (end.bound == FrameBound.UNBOUNDED_PRECEDING) {
            throw refused("frame end cannot be UNBOUNDED PRECEDING", end);
        }
        if (end.bound == FrameBound.OFFSET_PRECEDING) {
            if (start.bound == FrameBound.CURRENT_ROW) {
                throw refused("frame starting from current row cannot have preceding rows", end);
            }
            if (start.bound == FrameBound.OFFSET_FOLLOWING) {
                throw refused("frame starting from following row cannot have preceding rows", end);
            }
        }
        if (start.bound == FrameBound.OFFSET_FOLLOWING && end.bound == FrameBound.CURRENT_ROW) {
            throw refused("frame starting from following row cannot have preceding rows", end);
        }
    }

    private static SqlException refused(String message, Edge edge) {
        return new SqlException(SqlState.WINDOWING_ERROR, message).at(edge.location + 1);
    }

    private static Edge edge(Tokens t) {
        var location = t.location();
        if (t.is(UNBOUNDED) && (t.peek(1) == PRECEDING || t.peek(1) == FOLLOWING)) {
            t.skip();
            return new Edge(
                    t.take().equals("preceding")
                            ? FrameBound.UNBOUNDED_PRECEDING
                            : FrameBound.UNBOUNDED_FOLLOWING,
                    null,
                    location);
        }
        if (t.accept(CURRENT, ROW)) {
            return new Edge(FrameBound.CURRENT_ROW, null, location);
        }
        var offset = ExpressionParser.any(t);
        if (t.accept(PRECEDING)) {
            return new Edge(FrameBound.OFFSET_PRECEDING, offset, location);
        }
        t.expect(FOLLOWING);
        return new Edge(FrameBound.OFFSET_FOLLOWING, offset, location);
    }

    private static FrameExclusion exclusion(Tokens t) {
        if (!t.accept(EXCLUDE)) {
            return FrameExclusion.NO_OTHERS;
        }
        if (t.accept(CURRENT)) {
            t.expect(ROW);
            return FrameExclusion.CURRENT_ROW;
        }
        if (t.accept(NO)) {
            t.expect(OTHERS);
            return FrameExclusion.NO_OTHERS;
        }
        if (t.accept(GROUP)) {
            return FrameExclusion.GROUP;
        }
        t.expect(TIES);
        return FrameExclusion.TIES;
    }
}
