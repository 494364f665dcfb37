package dev.mainstay.sql.analyze;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.WindowDef;
import dev.mainstay.sql.ast.WindowDef.Frame;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.kind.FrameBound;
import dev.mainstay.sql.kind.FrameExclusion;
import dev.mainstay.sql.kind.FrameMode;
import dev.mainstay.sql.query.CanonicalExpressions;
import dev.mainstay.sql.query.Expr;
import dev.mainstay.sql.query.ExprTree;
import dev.mainstay.sql.query.Query.GroupClause;
import dev.mainstay.sql.query.Query.Window;
import dev.mainstay.sql.type.Oids;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Analyzes window definitions: first those in WINDOW, then those after OVER.
final class WindowAnalyzer {

    private WindowAnalyzer() {}

    static void analyze(QueryScope scope) {
        var windows = scope.query.windows;
        int[] places = new int[scope.windows.size()];
        boolean isShared = false;
        for (int i = 0; i < places.length; i++) {
            var window = window(scope, scope.windows.get(i));
            // Equal OVER clauses share one window, which is computed once.
            int known = window.name() == null ? indexOf(windows, window) : -1;
            if (known < 0) {
                windows.add(window);
            }
            places[i] = known < 0 ? windows.size() - 1 : known;
            isShared |= known >= 0;
        }
        if (isShared) {
            scope.query.targets.replaceAll(
                    target -> target.with(moved(target.expression(), places)));
        }
    }

    private static int indexOf(List<Window> windows, Window wanted) {
        for (int i = 0; i < windows.size(); i++) {
            if (withoutName(windows.get(i)).equals(withoutName(wanted))) {
                return i;
            }
        }
        return -1;
    }

    private static Window withoutName(Window window) {
        return window.withName(null)
                .withStartOffset(unplaced(window.startOffset()))
                .withEndOffset(unplaced(window.endOffset()));
    }

    private static @Nullable Expr unplaced(@Nullable Expr offset) {
        return offset == null ? null : CanonicalExpressions.strip(offset);
    }

    /// Renumbers the windows that calls refer to, after equal windows were merged.
    private static Expr moved(Expr expression, int[] places) {
        var inner = ExprTree.map(expression, child -> moved(child, places));
        return inner instanceof Expr.WindowCall call
                ? call.withWindow(places[call.window()])
                : inner;
    }

    private static SqlException error(String message, WindowDef at) {
        return new SqlException(SqlState.WINDOWING_ERROR, message).at(at.location() + 1);
    }

    private static @Nullable Window find(QueryScope scope, String name) {
        for (var window : scope.query.windows) {
            if (name.equals(window.name())) {
                return window;
            }
        }
        return null;
    }

    private static Window window(QueryScope scope, WindowDef written) {
        var name = written.name();
        if (name != null && find(scope, name) != null) {
            throw error("window \"" + name + "\" is already defined", written);
        }
        var order =
                SortClauseAnalyzer.orderBy(
                        scope, written.orderClause(), ExpressionKind.WINDOW_ORDER, true);
        var partition = GroupByAnalyzer.partition(scope, written.partitionClause());
        var refname = written.refname();
        if (refname != null) {
            var base = find(scope, refname);
            if (base == null) {
                throw SqlErrors.undefinedObject("window \"" + refname + "\" does not exist")
                        .at(written.location() + 1);
            }
            checkBase(written, base, partition, order);
            partition = base.partitionBy();
            order = order.isEmpty() ? base.orderBy() : order;
        }
        return frame(scope, written, partition, order);
    }

    private static void checkBase(
            WindowDef written, Window base, List<GroupClause> partition, List<GroupClause> order) {
        if (!partition.isEmpty()) {
            throw error(
                    "cannot override PARTITION BY clause of window \"" + base.name() + "\"",
                    written);
        }
        if (!order.isEmpty() && !base.orderBy().isEmpty()) {
            throw error(
                    "cannot override ORDER BY clause of window \"" + base.name() + "\"", written);
        }
        if (base.hasFrame()) {
            var error =
                    error(
                            "cannot copy window \""
                                    + base.name()
                                    + "\" because it has a frame clause",
                            written);
            boolean isBare = written.name() == null && order.isEmpty() && written.frame() == null;
            throw isBare ? error.withHint("Omit the parentheses in this OVER clause.") : error;
        }
    }

    private static Window frame(
            QueryScope scope,
            WindowDef written,
            List<GroupClause> partition,
            List<GroupClause> order) {
        var frame = written.frame();
        if (frame == null) {
            return new Window(
                    written.name(),
                    partition,
                    order,
                    FrameMode.RANGE,
                    FrameBound.UNBOUNDED_PRECEDING,
                    null,
                    FrameBound.CURRENT_ROW,
                    null,
                    FrameExclusion.NO_OTHERS,
                    false,
                    written.refname(),
                    false);
        }
        boolean hasOffset = frame.startOffset() != null || frame.endOffset() != null;
        if (frame.mode() == FrameMode.RANGE && hasOffset && order.size() != 1) {
            throw error(
                    "RANGE with offset PRECEDING/FOLLOWING requires exactly one ORDER BY column",
                    written);
        }
        if (frame.mode() == FrameMode.GROUPS && order.isEmpty()) {
            throw error("GROUPS mode requires an ORDER BY clause", written);
        }
        return new Window(
                written.name(),
                partition,
                order,
                frame.mode(),
                frame.start(),
                offset(scope, frame, frame.startOffset(), order),
                frame.end(),
                offset(scope, frame, frame.endOffset(), order),
                frame.exclusion(),
                true,
                written.refname(),
                frame.isBetween());
    }

    private static @Nullable Expr offset(
            QueryScope scope, Frame frame, @Nullable Expression written, List<GroupClause> order) {
        if (written == null) {
            return null;
        }
        var kind =
                switch (frame.mode()) {
                    case RANGE -> ExpressionKind.WINDOW_RANGE;
                    case ROWS -> ExpressionKind.WINDOW_ROWS;
                    case GROUPS -> ExpressionKind.WINDOW_GROUPS;
                };
        var construct = frame.mode().name();
        var offset = ExpressionAnalyzer.analyze(scope, written, kind);
        var converted =
                frame.mode() == FrameMode.RANGE
                        ? distance(scope, offset, order.getFirst())
                        : scope.analysis.coercions.toSpecific(offset, Oids.INT8, construct);
        LimitAnalyzer.checkNoColumns(converted, construct);
        return converted;
    }

    /// Coerces the offset of a RANGE frame to a type that can be added to the sort column.
    private static Expr distance(QueryScope scope, Expr offset, GroupClause order) {
        int column = 0;
        for (var target : scope.query.targets) {
            if (target.group() == order.group()) {
                column = target.expression().type();
            }
        }
        var types = scope.analysis.types;
        int[] allowed =
                switch (types.base(column)) {
                    case Oids.INT2, Oids.INT4 -> new int[] {Oids.INT8, Oids.INT4, Oids.INT2};
                    case Oids.INT8 -> new int[] {Oids.INT8};
                    case Oids.FLOAT4, Oids.FLOAT8 -> new int[] {Oids.FLOAT8};
                    case Oids.NUMERIC -> new int[] {Oids.NUMERIC};
                    case Oids.DATE,
                            Oids.TIME,
                            Oids.TIMETZ,
                            Oids.TIMESTAMP,
                            Oids.TIMESTAMPTZ,
                            Oids.INTERVAL ->
                            new int[] {Oids.INTERVAL};
                    default ->
                            throw SqlErrors.notSupported(
                                            "RANGE with offset PRECEDING/FOLLOWING is not supported"
                                                    + " for column type "
                                                    + types.name(column))
                                    .at(ExprLocations.of(offset));
                };
        int chosen = 0;
        for (int type : allowed) {
            if (type == offset.type()) {
                chosen = type;
            }
        }
        if (chosen == 0 && offset.type() == Oids.UNKNOWN) {
            chosen = allowed.length > 1 ? types.base(column) : allowed[0];
        }
        for (int type : allowed) {
            if (chosen == 0
                    && scope.analysis.coercions.canCoerce(
                            offset.type(), type, CoercionPath.Context.IMPLICIT)) {
                chosen = type;
            }
        }
        if (chosen == 0) {
            throw SqlErrors.notSupported(
                            ("RANGE with offset PRECEDING/FOLLOWING is not supported for column"
                                            + " type %s and offset type %s")
                                    .formatted(types.name(column), types.name(offset.type())))
                    .withHint("Cast the offset value to an appropriate type.")
                    .at(ExprLocations.of(offset));
        }
        return scope.analysis.coercions.toType(offset, chosen, -1, CoercionMode.IMPLICIT);
    }
}
