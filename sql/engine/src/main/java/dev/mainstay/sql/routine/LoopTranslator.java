package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.type.Oids;
import org.jspecify.annotations.Nullable;

/// Translates loops, EXIT and CONTINUE for [PlpgsqlTranslator].
final class LoopTranslator {

    private final VariableAllocator allocator;
    private final VariableSlot found;
    private final PlpgsqlTranslator translator;

    LoopTranslator(VariableAllocator allocator, VariableSlot found, PlpgsqlTranslator translator) {
        this.allocator = allocator;
        this.found = found;
        this.translator = translator;
    }

    RoutineStep step(BlockStep step, VariableScope outer) {
        int line = step.line();
        return switch (step) {
            case BlockStep.Loop(var label, var condition, var steps, _) ->
                    new Loop.While(
                            label,
                            condition == null
                                    ? null
                                    : allocator.expression(condition, outer, Oids.BOOL),
                            translator.body(steps, VariableScope.ofLoop(outer, label), line),
                            line);
            case BlockStep.ForInteger count -> count(count, outer);
            case BlockStep.ForQuery(
                            var label,
                            var targets,
                            var query,
                            var dynamic,
                            var steps,
                            _) -> {
                var written =
                        targets.stream().map(text -> AssignmentTarget.of(text, outer)).toList();
                yield new QueryLoop(
                        label,
                        new IntoTargets(written, false),
                        translator.loopQuery(query, dynamic, outer),
                        found,
                        translator.body(steps, VariableScope.ofLoop(outer, label), line),
                        line);
            }
            case BlockStep.ForEach elements -> elements(elements, outer);
            case BlockStep.Exit(boolean isContinue, var label, var condition, _) -> {
                check(isContinue, label, outer);
                yield new Loop.Exit(
                        isContinue,
                        label,
                        condition == null
                                ? null
                                : allocator.expression(condition, outer, Oids.BOOL),
                        line);
            }
            default -> throw new IllegalArgumentException(step.toString());
        };
    }

    private RoutineStep count(BlockStep.ForInteger count, VariableScope outer) {
        var names = VariableScope.ofLoop(outer, count.label());
        var variable = allocator.slot(names, count.variable(), Oids.INT4);
        var by = count.step();
        return new IntegerLoop(
                count.label(),
                variable,
                count.isReverse(),
                allocator.expression(count.from(), outer, Oids.INT4),
                allocator.expression(count.to(), outer, Oids.INT4),
                by == null ? null : allocator.expression(by, outer, Oids.INT4),
                found,
                translator.body(count.steps(), names, count.line()),
                count.line());
    }

    private RoutineStep elements(BlockStep.ForEach elements, VariableScope outer) {
        return new ArrayLoop(
                elements.label(),
                elements.targets().stream().map(text -> AssignmentTarget.of(text, outer)).toList(),
                elements.slice(),
                allocator.expression(elements.array(), outer),
                found,
                translator.body(
                        elements.steps(),
                        VariableScope.ofLoop(outer, elements.label()),
                        elements.line()),
                elements.line());
    }

    private static void check(boolean isContinue, @Nullable String label, VariableScope names) {
        if (label == null) {
            if (!names.isInLoop()) {
                throw SqlErrors.syntax(
                                isContinue
                                        ? "CONTINUE cannot be used outside a loop"
                                        : "EXIT cannot be used outside a loop, unless it has a"
                                                + " label")
                        .placedAt(1, isContinue ? "continue" : "exit");
            }
        } else if (!names.hasLabel(label)) {
            throw SqlErrors.syntax(
                            "there is no label \""
                                    + label
                                    + "\" attached to any block or loop enclosing"
                                    + " this statement")
                    .placedAt(1, label);
        } else if (isContinue && !names.isLoop(label)) {
            throw SqlErrors.syntax("block label \"" + label + "\" cannot be used in CONTINUE")
                    .placedAt(1, label);
        }
    }
}
