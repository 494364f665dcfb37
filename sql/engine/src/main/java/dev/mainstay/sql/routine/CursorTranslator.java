package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.BlockStep.Declaration;
import dev.mainstay.sql.ast.BlockStep.Option;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Translates cursor declarations and statements for [PlpgsqlTranslator].
final class CursorTranslator {

    private final VariableAllocator allocator;
    private final VariableSlot found;

    /// The bound cursors, by the numbers of their variables.
    private final Map<Integer, RoutineCursors.Bound> bound = new HashMap<>();

    CursorTranslator(VariableAllocator allocator, VariableSlot found) {
        this.allocator = allocator;
        this.found = found;
    }

    /// Declares a bound cursor: a `refcursor` variable whose initial value is its own name.
    BlockExecution.Variable declare(
            Declaration declaration, BlockStep.Cursor cursor, VariableScope names) {
        var name = declaration.name();
        var inner = new VariableScope(names, name);
        var parameters = new ArrayList<VariableSlot>();
        for (var parameter : cursor.parameters()) {
            var type = parameter.type();
            if (type != null) {
                var resolved = allocator.type(type, names);
                parameters.add(
                        allocator.slot(
                                inner,
                                parameter.name(),
                                resolved.type(),
                                resolved.typmod(),
                                false,
                                false));
            }
        }
        var slot = allocator.slot(names, name, Oids.REFCURSOR);
        RoutineQuery.Static.of(cursor.query(), inner);
        bound.put(
                slot.number(),
                new RoutineCursors.Bound(parameters, cursor.query(), inner, cursor.isScroll()));
        var text = "'" + name.replace("'", "''") + "'";
        return new BlockExecution.Variable(
                slot,
                allocator.assignment(AssignmentTarget.of(slot, names), text, names),
                declaration.line());
    }

    private static VariableSlot variable(String name, VariableScope names) {
        var slot = AssignmentTarget.of(name, names).slot();
        if (slot.type() != Oids.REFCURSOR) {
            throw SqlErrors.typeMismatch(
                    "variable \"" + name + "\" must be of type cursor or refcursor");
        }
        return slot;
    }

    RoutineStep step(BlockStep step, VariableScope names) {
        int line = step.line();
        return switch (step) {
            case BlockStep.Open open -> open(open, names);
            case BlockStep.Fetch(var direction, var count, var cursor, var into, _) ->
                    new CursorSteps.Fetch(
                            variable(cursor, names),
                            direction,
                            allocator.expression(count, names, Oids.INT4),
                            into == null
                                    ? null
                                    : new IntoTargets(
                                            into.targets().stream()
                                                    .map(target ->
                                                            AssignmentTarget.of(target, names))
                                                    .toList(),
                                            false),
                            found,
                            line);
            case BlockStep.Close(var cursor, _) ->
                    new CursorSteps.Close(variable(cursor, names), line);
            default -> throw new IllegalArgumentException(step.toString());
        };
    }

    private RoutineStep open(BlockStep.Open open, VariableScope names) {
        var slot = variable(open.cursor(), names);
        var query = open.query();
        var dynamic = open.dynamic();
        if (query != null) {
            RoutineQuery.Static.of(query, names);
            return new CursorSteps.Open(
                    slot,
                    new RoutineCursors.Bound(List.of(), query, names, open.isScroll()),
                    new RoutineCursors.Arguments(List.of()),
                    null,
                    null,
                    open.line());
        }
        if (dynamic != null) {
            var computed =
                    new RoutineQuery.Dynamic(
                            names,
                            allocator.expression(dynamic.text(), names, Oids.TEXT),
                            dynamic.arguments().stream()
                                    .map(text -> allocator.expression(text, names))
                                    .toList());
            return new CursorSteps.Open(
                    slot,
                    null,
                    new RoutineCursors.Arguments(List.of()),
                    computed,
                    open.isScroll(),
                    open.line());
        }
        var known = bound(slot);
        return new CursorSteps.Open(
                slot,
                known,
                arguments(slot, known, open.arguments(), names),
                null,
                null,
                open.line());
    }

    private RoutineCursors.Bound bound(VariableSlot slot) {
        var known = bound.get(slot.number());
        if (known == null) {
            throw SqlErrors.syntax("cursor \"" + slot.name() + "\" has no query");
        }
        return known;
    }

    private RoutineCursors.Arguments arguments(
            VariableSlot cursor,
            RoutineCursors.Bound bound,
            List<Option> written,
            VariableScope names) {
        var parameters = bound.parameters();
        if (written.size() != parameters.size()) {
            throw SqlErrors.syntax(
                    parameters.isEmpty()
                            ? "cursor \"" + cursor.name() + "\" has no arguments"
                            : written.isEmpty()
                                    ? "cursor \"" + cursor.name() + "\" has arguments"
                                    : (written.size() < parameters.size()
                                                    ? "not enough"
                                                    : "too many")
                                            + " arguments for cursor \""
                                            + cursor.name()
                                            + "\"");
        }
        var assignments = new ArrayList<Assignment>();
        for (int i = 0; i < written.size(); i++) {
            var argument = written.get(i);
            var slot = parameter(cursor, parameters, argument.name(), i);
            assignments.add(
                    allocator.assignment(
                            AssignmentTarget.of(slot, names), argument.value(), names));
        }
        return new RoutineCursors.Arguments(assignments);
    }

    private static VariableSlot parameter(
            VariableSlot cursor, List<VariableSlot> parameters, String name, int place) {
        if (name.isEmpty()) {
            return parameters.get(place);
        }
        for (var parameter : parameters) {
            if (parameter.name().equals(name)) {
                return parameter;
            }
        }
        throw SqlErrors.syntax(
                "cursor \"%s\" has no argument named \"%s\"".formatted(cursor.name(), name));
    }

    RoutineStep each(
            BlockStep.ForCursor each, VariableSlot row, RoutineStep body, VariableScope names) {
        var slot = variable(each.cursor(), names);
        var known = bound.get(slot.number());
        if (known == null) {
            throw SqlErrors.syntax("cursor FOR loop must use a bound cursor variable");
        }
        return new CursorSteps.CursorLoop(
                each.label(),
                new IntoTargets(List.of(AssignmentTarget.of(row, names)), false),
                slot,
                known,
                arguments(slot, known, each.arguments(), names),
                found,
                body,
                each.line());
    }
}
