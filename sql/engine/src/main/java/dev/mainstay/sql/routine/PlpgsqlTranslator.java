package dev.mainstay.sql.routine;

import dev.mainstay.sql.ast.BlockStep;
import dev.mainstay.sql.ast.BlockStep.Declaration;
import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.PreparableStmt.CallStmt;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Oids;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Compiles the syntax tree of PL/pgSQL into [RoutineStep]s: resolves variables and labels, and
/// rejects invalid statements. PostgreSQL: `pl_comp.c` and `pl_gram.y`.
final class PlpgsqlTranslator {

    private final VariableAllocator allocator;
    private final VariableSlot found;
    private final RoutineResults shape;
    private final CursorTranslator cursors;

    /// Whether OUT parameters form the result, so that RETURN must have no value.
    private final boolean hasOutputs;

    /// The line of the innermost statement that failed to compile, or 0.
    private int failed;

    /// @param found the variable FOUND
    /// @param shape describes the routine's result type
    PlpgsqlTranslator(
            VariableAllocator allocator,
            VariableSlot found,
            RoutineResults shape,
            boolean hasOutputs) {
        this.allocator = allocator;
        this.found = found;
        this.shape = shape;
        this.hasOutputs = hasOutputs;
        cursors = new CursorTranslator(allocator, found);
    }

    private RoutineStep steps(List<BlockStep> written, VariableScope names, int line) {
        var steps = new ArrayList<RoutineStep>(written.size());
        for (var step : written) {
            steps.add(step(step, names));
        }
        return new StepList(steps, line);
    }

    int failed() {
        return failed;
    }

    RoutineStep step(BlockStep step, VariableScope names) {
        try {
            return translated(step, names);
        } catch (SqlException e) {
            failed = failed == 0 ? step.line() : failed;
            throw e;
        }
    }

    private RoutineStep translated(BlockStep step, VariableScope names) {
        int line = step.line();
        return switch (step) {
            case BlockStep.Block block -> block(block, names);
            case BlockStep.Sql(var text, var into, _) -> {
                var query = RoutineQuery.Static.of(text, names);
                yield query.command().statement().stmt() instanceof CallStmt call
                        ? call(call, query, names, line)
                        : new SqlStep(
                                "SQL statement", query, into(into, names), false, found, line);
            }
            case BlockStep.Perform(var query, _) ->
                    new SqlStep(
                            "PERFORM",
                            RoutineQuery.Static.of("SELECT " + query, names),
                            null,
                            true,
                            found,
                            line);
            case BlockStep.Execute(var dynamic, var into, _) ->
                    new SqlStep(
                            "EXECUTE", query(dynamic, names), into(into, names), true, found, line);
            case BlockStep.Assign(var target, var value, _) ->
                    new AssignStep(
                            allocator.assignment(AssignmentTarget.of(target, names), value, names),
                            target + " := " + value,
                            line);
            case BlockStep.If choice -> choice(choice, names);
            case BlockStep.Case choice -> choice(choice, names);
            case BlockStep.Loop _,
                    BlockStep.ForInteger _,
                    BlockStep.ForQuery _,
                    BlockStep.ForEach _,
                    BlockStep.Exit _ ->
                    loop(step, names);
            case BlockStep.Open _, BlockStep.Fetch _, BlockStep.Close _ ->
                    cursors.step(step, names);
            case BlockStep.ForCursor each -> each(each, names);
            case BlockStep.Return(var value, _) -> returned(value, names, line);
            case BlockStep.ReturnNext(var value, _) -> next(value, names, line);
            case BlockStep.ReturnQuery(var query, var dynamic, _) -> {
                checkSet("RETURN QUERY");
                yield new ReturnStep(null, query(query, dynamic, names), true, found, line);
            }
            case BlockStep.Raise raise -> raise(raise, names);
            case BlockStep.Assert(var condition, var message, _) ->
                    new SimpleSteps.Assert(
                            allocator.expression(condition, names, Oids.BOOL),
                            message == null ? null : allocator.expression(message, names),
                            line);
            case BlockStep.GetDiagnostics(boolean isStacked, var items, _) ->
                    diagnose(isStacked, items, names, line);
            case BlockStep.EndTransaction(boolean isCommit, boolean isChained, _) ->
                    new SimpleSteps.EndTransaction(isCommit, isChained, line);
            case BlockStep.NullStatement _ -> new SimpleSteps.NullStatement(line);
        };
    }

    private RoutineStep each(BlockStep.ForCursor each, VariableScope names) {
        // The loop declares its own record variable.
        var inner = VariableScope.ofLoop(names, each.label());
        var row = allocator.slot(inner, each.targets().getFirst(), Oids.RECORD);
        return cursors.each(each, row, steps(each.steps(), inner, each.line()), names);
    }

    private static RoutineStep call(
            CallStmt call, RoutineQuery query, VariableScope names, int line) {
        var arguments = new ArrayList<CallStep.Argument>();
        for (var argument : call.funccall().args()) {
            arguments.add(
                    argument instanceof Expression.NamedArgExpr(var name, var value, _)
                            ? new CallStep.Argument(name, variable(value, names))
                            : new CallStep.Argument("", variable(argument, names)));
        }
        return new CallStep(query, call.funccall().funcname().getLast(), arguments, line);
    }

    private static @Nullable AssignmentTarget variable(Expression argument, VariableScope names) {
        return argument instanceof Expression.ColumnRef reference
                        && names.find(reference.fields()) != null
                ? AssignmentTarget.of(String.join(".", reference.fields()), names)
                : null;
    }

    private RoutineQuery query(BlockStep.Dynamic dynamic, VariableScope names) {
        return new RoutineQuery.Dynamic(
                names,
                allocator.expression(dynamic.text(), names, Oids.TEXT),
                dynamic.arguments().stream()
                        .map(text -> allocator.expression(text, names))
                        .toList());
    }

    private RoutineQuery query(
            @Nullable String text, BlockStep.@Nullable Dynamic dynamic, VariableScope names) {
        return dynamic == null
                ? RoutineQuery.Static.of(String.valueOf(text), names)
                : query(dynamic, names);
    }

    private static @Nullable IntoTargets into(BlockStep.@Nullable Into into, VariableScope names) {
        return into == null
                ? null
                : new IntoTargets(targets(into.targets(), names), into.isStrict());
    }

    private static List<AssignmentTarget> targets(List<String> written, VariableScope names) {
        return written.stream().map(target -> AssignmentTarget.of(target, names)).toList();
    }

    private RoutineStep block(BlockStep.Block block, VariableScope outer) {
        var names = new VariableScope(outer, block.label());
        var variables = new ArrayList<BlockExecution.Variable>();
        for (var declaration : block.declarations()) {
            try {
                var variable = variable(declaration, names);
                if (variable != null) {
                    variables.add(variable);
                }
            } catch (SqlException e) {
                failed = declaration.line();
                throw e;
            }
        }
        VariableSlot state = null;
        VariableSlot message = null;
        var handled = new VariableScope(names, null);
        if (!block.handlers().isEmpty()) {
            state = allocator.slot(handled, "sqlstate", Oids.TEXT);
            message = allocator.slot(handled, "sqlerrm", Oids.TEXT);
        }
        var steps = steps(block.steps(), names, block.line());
        var handlers = new ArrayList<BlockExecution.Handler>();
        for (var handler : block.handlers()) {
            handler.conditions().forEach(ErrorConditions::check);
            var inner = steps(handler.steps(), handled, block.line());
            handlers.add(new BlockExecution.Handler(handler.conditions(), inner));
        }
        return new BlockExecution(
                block.label(), variables, steps, handlers, state, message, block.line());
    }

    /// Declares a variable. Returns null for an alias.
    private BlockExecution.@Nullable Variable variable(
            Declaration declaration, VariableScope names) {
        var name = declaration.name();
        if (names.has(name)) {
            throw SqlErrors.syntax("duplicate declaration at or near \"" + name + "\"")
                    .placedAt(1, name);
        }
        var cursor = declaration.cursor();
        if (cursor != null) {
            return cursors.declare(declaration, cursor, names);
        }
        var written = declaration.type();
        if (written == null) {
            var other = names.slot(String.valueOf(declaration.value()));
            if (other == null) {
                throw SqlErrors.undefinedObject(
                                "variable \"" + declaration.value() + "\" does not exist")
                        .placedAt(1, declaration.value());
            }
            names.add(name, other);
            return null;
        }
        var type = allocator.type(written, names);
        var value = declaration.value();
        if (value == null && allocator.isDomain(type.type())) {
            value = "NULL";
        }
        if (value == null && declaration.isNotNull()) {
            throw SqlErrors.nullNotAllowed(
                            "variable \""
                                    + name
                                    + "\" must have a default value, since it's declared"
                                    + " NOT NULL")
                    .placedAt(1, "not");
        }
        // The initial value may refer to an outer variable that the new one hides.
        var before = names.copy();
        var slot =
                allocator.slot(
                        names,
                        name,
                        type.type(),
                        type.typmod(),
                        declaration.isConstant(),
                        declaration.isNotNull());
        names.collations().declare(slot, allocator.collation(declaration, type.type(), before));
        return new BlockExecution.Variable(
                slot,
                value == null
                        ? null
                        : allocator.assignment(AssignmentTarget.of(slot, names), value, before),
                declaration.line());
    }

    private RoutineStep choice(BlockStep.If choice, VariableScope names) {
        var branches = new ArrayList<BranchStep.Branch>();
        for (var branch : choice.branches()) {
            branches.add(
                    new BranchStep.Branch(
                            allocator.expression(branch.condition(), names, Oids.BOOL),
                            steps(branch.steps(), names, choice.line())));
        }
        var otherwise = steps(choice.otherwise(), names, choice.line());
        return new BranchStep("IF", null, branches, otherwise, choice.line());
    }

    /// Translates CASE. The operand is stored in a hidden record, so that it is computed only once.
    private RoutineStep choice(BlockStep.Case choice, VariableScope outer) {
        var text = choice.operand();
        var names = new VariableScope(outer, null);
        var operand =
                text == null
                        ? null
                        : new BranchStep.Operand(
                                allocator.slot(names, BranchStep.OPERAND, Oids.RECORD),
                                allocator.expression(text, outer));
        var branches = new ArrayList<BranchStep.Branch>();
        for (var branch : choice.branches()) {
            var condition =
                    text == null
                            ? branch.condition()
                            : "\"%s\".value IN (%s)"
                                    .formatted(BranchStep.OPERAND, branch.condition());
            branches.add(
                    new BranchStep.Branch(
                            allocator.expression(condition, names, Oids.BOOL),
                            steps(branch.steps(), outer, choice.line())));
        }
        var otherwise = choice.otherwise();
        return new BranchStep(
                "CASE",
                operand,
                branches,
                otherwise == null ? null : steps(otherwise, outer, choice.line()),
                choice.line());
    }

    private RoutineStep loop(BlockStep step, VariableScope names) {
        return new LoopTranslator(allocator, found, this).step(step, names);
    }

    RoutineStep body(List<BlockStep> written, VariableScope names, int line) {
        return steps(written, names, line);
    }

    RoutineQuery loopQuery(
            @Nullable String text, BlockStep.@Nullable Dynamic dynamic, VariableScope names) {
        return query(text, dynamic, names);
    }

    private RoutineStep returned(@Nullable String value, VariableScope names, int line) {
        if (value != null && shape.isSet) {
            throw SqlErrors.typeMismatch("RETURN cannot have a parameter in function returning set")
                    .withHint("Use RETURN NEXT or RETURN QUERY.")
                    .placedAt(1, value);
        }
        if (value != null && (shape.isVoid() || hasOutputs)) {
            throw SqlErrors.typeMismatch(
                            shape.isVoid()
                                    ? "RETURN cannot have a parameter in function returning void"
                                    : "RETURN cannot have a parameter in function with OUT"
                                            + " parameters")
                    .placedAt(1, value);
        }
        if (value == null && !shape.isSet && !shape.mayBeEmpty() && !hasOutputs) {
            throw SqlErrors.syntax("missing expression at or near \";\"").placedAt(1, ";");
        }
        return new ReturnStep(
                value == null ? null : allocator.expression(value, names),
                null,
                false,
                found,
                line);
    }

    private RoutineStep next(@Nullable String value, VariableScope names, int line) {
        checkSet("RETURN NEXT");
        if (value != null && hasOutputs) {
            throw SqlErrors.typeMismatch(
                            "RETURN NEXT cannot have a parameter in function with OUT parameters")
                    .placedAt(1, value);
        }
        return new ReturnStep(
                value == null ? null : allocator.expression(value, names), null, true, found, line);
    }

    private void checkSet(String what) {
        if (!shape.isSet) {
            throw SqlErrors.typeMismatch("cannot use " + what + " in a non-SETOF function")
                    .placedAt(1, "return");
        }
    }

    private RoutineStep raise(BlockStep.Raise raise, VariableScope names) {
        var format = raise.format();
        if (format != null) {
            int places = RaiseStep.countPlaceholders(format);
            if (places != raise.arguments().size()) {
                throw SqlErrors.syntax(
                        places > raise.arguments().size()
                                ? "too few parameters specified for RAISE"
                                : "too many parameters specified for RAISE");
            }
        }
        if (raise.condition() != null) {
            ErrorConditions.check(raise.condition());
        }
        var options = new LinkedHashMap<String, RoutineExpression>();
        for (var option : raise.options()) {
            options.put(option.name(), allocator.expression(option.value(), names));
        }
        return new RaiseStep(
                raise.level(),
                raise.condition(),
                format,
                raise.arguments().stream().map(text -> allocator.expression(text, names)).toList(),
                options,
                raise.line());
    }

    private static RoutineStep diagnose(
            boolean isStacked, List<BlockStep.Option> written, VariableScope names, int line) {
        var items = new ArrayList<DiagnosticsStep.Item>();
        for (var item : written) {
            if (!DiagnosticsStep.isKnown(isStacked, item.value())) {
                throw unknown(isStacked, item.value());
            }
            items.add(
                    new DiagnosticsStep.Item(
                            AssignmentTarget.of(item.name(), names), item.value()));
        }
        return new DiagnosticsStep(isStacked, items, line);
    }

    private static SqlException unknown(boolean isStacked, String item) {
        return DiagnosticsStep.isKnown(!isStacked, item)
                ? SqlErrors.syntax(
                                "diagnostics item %s is not allowed in GET %s DIAGNOSTICS"
                                        .formatted(
                                                item.toUpperCase(Locale.ROOT),
                                                isStacked ? "STACKED" : "CURRENT"))
                        .placedAt(1, "get")
                : SqlErrors.syntax("unrecognized GET DIAGNOSTICS item at or near \"" + item + "\"")
                        .placedAt(1, item);
    }
}
