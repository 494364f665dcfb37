package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.SessionStmt.FetchDirection;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.routine.RoutineHost.Bindings;
import org.jspecify.annotations.Nullable;

/// OPEN, FETCH, MOVE and CLOSE.
final class CursorSteps {

    private CursorSteps() {}

    /// Opens a bound cursor with its arguments.
    static void open(
            Frame frame,
            VariableSlot variable,
            RoutineCursors.Bound bound,
            RoutineCursors.Arguments arguments) {
        arguments.set(frame);
        var bindings =
                new Bindings(
                        frame.code.parameterTypes(),
                        new RecordShapes(bound.names(), frame.values, false),
                        frame.values);
        RoutineCursors.open(frame, variable, bound.query(), bindings, bound.isScroll());
    }

    static final class Open extends RoutineStep {

        private final VariableSlot variable;
        private final RoutineCursors.@Nullable Bound bound;
        private final RoutineCursors.Arguments arguments;
        private final RoutineQuery.@Nullable Dynamic computed;
        private final @Nullable Boolean isScroll;

        Open(
                VariableSlot variable,
                RoutineCursors.@Nullable Bound bound,
                RoutineCursors.Arguments arguments,
                RoutineQuery.@Nullable Dynamic computed,
                @Nullable Boolean isScroll,
                int line) {
            super(line);
            this.variable = variable;
            this.bound = bound;
            this.arguments = arguments;
            this.computed = computed;
            this.isScroll = isScroll;
        }

        @Override
        String title() {
            return "OPEN";
        }

        @Override
        ControlFlow run(Frame frame) {
            if (bound != null) {
                open(frame, variable, bound, arguments);
            } else if (computed != null) {
                var text = computed.text(frame);
                RoutineCursors.open(frame, variable, text, computed.bindings(frame), isScroll);
            }
            return ControlFlow.NEXT;
        }
    }

    static final class Fetch extends RoutineStep {

        private final VariableSlot variable;
        private final FetchDirection direction;
        private final RoutineExpression count;
        private final @Nullable IntoTargets into;
        private final VariableSlot found;

        /// @param into null for MOVE
        Fetch(
                VariableSlot variable,
                FetchDirection direction,
                RoutineExpression count,
                @Nullable IntoTargets into,
                VariableSlot found,
                int line) {
            super(line);
            this.variable = variable;
            this.direction = direction;
            this.count = count;
            this.into = into;
            this.found = found;
        }

        @Override
        String title() {
            return into == null ? "MOVE" : "FETCH";
        }

        @Override
        ControlFlow run(Frame frame) {
            if (!(count.value(frame) instanceof Integer wanted)) {
                throw SqlErrors.nullNotAllowed("relative or absolute cursor position is null");
            }
            var name = RoutineCursors.name(frame, variable);
            var result = RoutineCursors.fetch(frame, name, direction, wanted, into == null);
            long rows = 0;
            try (var source = result.rows()) {
                var columns = result.columns();
                var row = source.next();
                if (into != null && columns != null) {
                    into.set(frame, columns, row);
                }
                for (; row != null; row = source.next()) {
                    rows++;
                }
            }
            frame.rowCount = rows;
            frame.set(found, rows > 0);
            return ControlFlow.NEXT;
        }
    }

    static final class Close extends RoutineStep {

        private final VariableSlot variable;

        Close(VariableSlot variable, int line) {
            super(line);
            this.variable = variable;
        }

        @Override
        String title() {
            return "CLOSE";
        }

        @Override
        ControlFlow run(Frame frame) {
            RoutineCursors.close(frame, RoutineCursors.name(frame, variable));
            return ControlFlow.NEXT;
        }
    }

    /// FOR over a bound cursor.
    static final class CursorLoop extends Loop {

        private final IntoTargets into;
        private final VariableSlot variable;
        private final RoutineCursors.Bound bound;
        private final RoutineCursors.Arguments arguments;
        private final VariableSlot found;

        CursorLoop(
                @Nullable String label,
                IntoTargets into,
                VariableSlot variable,
                RoutineCursors.Bound bound,
                RoutineCursors.Arguments arguments,
                VariableSlot found,
                RoutineStep steps,
                int line) {
            super(label, steps, line);
            this.into = into;
            this.variable = variable;
            this.bound = bound;
            this.arguments = arguments;
            this.found = found;
        }

        @Override
        String title() {
            return "FOR over cursor";
        }

        @Override
        ControlFlow run(Frame frame) {
            open(frame, variable, bound, arguments);
            var name = RoutineCursors.name(frame, variable);
            var close = frame.host.pinCursor(name);
            try {
                return iterateOver(name, frame);
            } finally {
                close.run();
            }
        }

        private ControlFlow iterateOver(String name, Frame frame) {
            boolean hasRun = false;
            ControlFlow flow = null;
            while (flow == null) {
                var result = RoutineCursors.fetch(frame, name, FetchDirection.FORWARD, 1, false);
                var columns = result.columns();
                @Nullable Object @Nullable [] row;
                try (var rows = result.rows()) {
                    row = rows.next();
                }
                if (row == null || columns == null) {
                    break;
                }
                into.set(frame, columns, row);
                flow = iterate(frame);
                hasRun = true;
            }
            if (flow != ControlFlow.RETURN) {
                frame.set(found, hasRun);
            }
            return flow == null ? ControlFlow.NEXT : flow;
        }
    }
}
