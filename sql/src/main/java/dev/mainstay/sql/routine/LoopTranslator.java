package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.type.Oids;
import org.jspecify.annotations.Nullable;

/// Translates loops, EXIT and CONTINUE for [PlpgsqlTranslator].
final class LoopTranslator {

    private final VariableAllocator scopes;
    private final VariableSlot found;
    private final PlpgsqlTranslator translator;

    LoopTranslator(VariableAllocator scopes, VariableSlot found, PlpgsqlTranslator translator) {
        this.scopes = scopes;
        this.found = found;
        this.translator = translator;
    }

    RoutineStep step(BlockStep step, VariableScope outer) {
        int line = step.line();
        return switch (step) {
            case BlockStep.Loop(var label, var condition, var steps, _) ->
                    new Loop.While(
                            label,
                            condition == null ? null : scopes.formula(condition, outer, Oids.BOOL),
                            translator.body(steps, VariableScope.ofLoop(outer, label), line),
                            line);
            case BlockStep.Count count -> count(count, outer);
            case BlockStep.Each(var label, var targets, var query, var dynamic, var steps, _) -> {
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
            case BlockStep.Elements elements -> elements(elements, outer);
            case BlockStep.Leave(boolean isNext, var label, var condition, _) -> {
                check(isNext, label, outer);
                yield new Loop.Leave(
                        isNext,
                        label,
                        condition == null ? null : scopes.formula(condition, outer, Oids.BOOL),
                        line);
            }
            default -> throw new IllegalArgumentException(step.toString());
        };
    }

    private RoutineStep count(BlockStep.Count count, VariableScope outer) {
        var names = VariableScope.ofLoop(outer, count.label());
        var variable = scopes.slot(names, count.variable(), Oids.INT4);
        var by = count.step();
        return new IntegerLoop(
                count.label(),
                variable,
                count.isReverse(),
                scopes.formula(count.from(), outer, Oids.INT4),
                scopes.formula(count.to(), outer, Oids.INT4),
                by == null ? null : scopes.formula(by, outer, Oids.INT4),
                found,
                translator.body(count.steps(), names, count.line()),
                count.line());
    }

    private RoutineStep elements(BlockStep.Elements elements, VariableScope outer) {
        return new ArrayLoop(
                elements.label(),
                elements.targets().stream().map(text -> AssignmentTarget.of(text, outer)).toList(),
                elements.slice(),
                scopes.formula(elements.array(), outer),
                found,
                translator.body(
                        elements.steps(),
                        VariableScope.ofLoop(outer, elements.label()),
                        elements.line()),
                elements.line());
    }

    private static void check(boolean isNext, @Nullable String label, VariableScope names) {
        if (label == null) {
            if (!names.isInLoop()) {
                throw new SqlException(
                                SqlState.SYNTAX_ERROR,
                                isNext
                                        ? "CONTINUE cannot be used outside a loop"
                                        : "EXIT cannot be used outside a loop, unless it has a"
                                                + " label")
                        .placedAt(1, isNext ? "continue" : "exit");
            }
        } else if (!names.hasLabel(label)) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "there is no label \""
                                    + label
                                    + "\" attached to any block or loop enclosing"
                                    + " this statement")
                    .placedAt(1, label);
        } else if (isNext && !names.isLoop(label)) {
            throw new SqlException(
                            SqlState.SYNTAX_ERROR,
                            "block label \"" + label + "\" cannot be used in CONTINUE")
                    .placedAt(1, label);
        }
    }
}
