package dev.mainstay.sql.deparse;

import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.Query;
import dev.mainstay.sql.query.Query.Window;
import org.jspecify.annotations.Nullable;

/// Writes window definitions, in WINDOW and after OVER.
final class WindowText {

    private WindowText() {}

    static void clause(SqlWriter out, Query query) {
        boolean isFirst = true;
        for (var window : query.windows) {
            if (window.name() == null) {
                continue;
            }
            if (isFirst) {
                out.clause(" WINDOW ", 1);
            } else {
                out.add(", ");
            }
            isFirst = false;
            out.name(window.name()).add(" AS ");
            specification(out, query, window);
        }
    }

    /// Writes the window's name, or its definition if it has no name.
    static void reference(SqlWriter out, Query query, int number) {
        var window = query.windows.get(number);
        if (window.name() == null) {
            specification(out, query, window);
        } else {
            out.name(window.name());
        }
    }

    private static void specification(SqlWriter out, Query query, Window window) {
        out.add("(");
        var separator = "";
        var base = window.base();
        if (base != null) {
            out.name(base);
            separator = " ";
        }
        if (base == null && !window.partitionBy().isEmpty()) {
            out.add("PARTITION BY ");
            for (int i = 0; i < window.partitionBy().size(); i++) {
                out.add(i == 0 ? "" : ", ");
                ClauseText.item(out, query, window.partitionBy().get(i).group(), false);
            }
            separator = " ";
        }
        if (!window.orderBy().isEmpty() && !isInherited(query, base)) {
            out.add(separator).add("ORDER BY ");
            ClauseText.orderBy(out, query, window.orderBy(), false);
            separator = " ";
        }
        if (window.hasFrame()) {
            out.add(separator);
            frame(out, window);
        }
        out.add(")");
    }

    /// Returns true if the base window has an ORDER BY, which this window inherits.
    private static boolean isInherited(Query query, @Nullable String base) {
        return query.windows.stream()
                .anyMatch(window ->
                        window.name() != null
                                && window.name().equals(base)
                                && !window.orderBy().isEmpty());
    }

    private static void frame(SqlWriter out, Window window) {
        out.add(
                switch (window.mode()) {
                    case ROWS -> "ROWS ";
                    case GROUPS -> "GROUPS ";
                    case RANGE -> "RANGE ";
                });
        out.add(window.isBetween() ? "BETWEEN " : "");
        bound(out, window.start(), window.startOffset());
        if (window.isBetween()) {
            out.add(" AND ");
            bound(out, window.end(), window.endOffset());
        }
        out.add(
                switch (window.exclusion()) {
                    case CURRENT_ROW -> " EXCLUDE CURRENT ROW";
                    case GROUP -> " EXCLUDE GROUP";
                    case TIES -> " EXCLUDE TIES";
                    case NO_OTHERS -> "";
                });
    }

    private static void bound(SqlWriter out, FrameBound bound, @Nullable Expr offset) {
        if (offset != null) {
            ExpressionText.write(out, offset, false);
        }
        out.add(
                switch (bound) {
                    case UNBOUNDED_PRECEDING -> "UNBOUNDED PRECEDING";
                    case OFFSET_PRECEDING -> " PRECEDING";
                    case OFFSET_FOLLOWING -> " FOLLOWING";
                    case UNBOUNDED_FOLLOWING -> "UNBOUNDED FOLLOWING";
                    case CURRENT_ROW -> "CURRENT ROW";
                });
    }
}
