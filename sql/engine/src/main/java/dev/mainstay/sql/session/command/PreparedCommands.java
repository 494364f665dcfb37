package dev.mainstay.sql.session.command;

import dev.mainstay.sql.ast.Expression;
import dev.mainstay.sql.ast.RawStmt;
import dev.mainstay.sql.ast.SessionStmt.DeallocateStmt;
import dev.mainstay.sql.ast.SessionStmt.ExecuteStmt;
import dev.mainstay.sql.ast.SessionStmt.PrepareStmt;
import dev.mainstay.sql.ast.TypeName;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.session.RunningStatement;
import dev.mainstay.sql.session.Session;
import dev.mainstay.sql.session.SessionContext;
import dev.mainstay.sql.session.StatementCompiler;
import dev.mainstay.sql.session.statement.CommandTag;
import dev.mainstay.sql.session.statement.CompiledStatement;
import dev.mainstay.sql.session.statement.StatementSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Executes PREPARE, EXECUTE and DEALLOCATE.
final class PreparedCommands {

    private final SessionContext context;
    private final StatementCompiler compiler;
    private final StatementDispatcher dispatcher;

    PreparedCommands(
            SessionContext context, StatementCompiler compiler, StatementDispatcher dispatcher) {
        this.context = context;
        this.compiler = compiler;
        this.dispatcher = dispatcher;
    }

    RunningStatement prepare(PrepareStmt statement, StatementSource source) {
        context.statements.checkFree(statement.name());
        var inner =
                new StatementSource(
                        source.text(),
                        new RawStmt(statement.query(), source.raw().from(), source.raw().to()));
        var compiled = compiler.compile(inner, types(statement.argtypes()));
        context.attempt.save(context.statements, context.statements::mark);
        context.statements.add(statement.name(), compiled, true);
        return RunningStatement.done("PREPARE");
    }

    private List<Integer> types(List<TypeName> names) {
        if (names.isEmpty()) {
            return List.of();
        }
        context.beginStatement(true);
        var types = new ArrayList<Integer>();
        for (var name : names) {
            types.add(context.engine().type(name, context.work()));
        }
        return types;
    }

    RunningStatement execute(ExecuteStmt statement, StatementSource source) {
        var named = context.statements.get(statement.name());
        if (named.compiled.isEmpty()) {
            return RunningStatement.done("EXECUTE");
        }
        if (!context.postponed.appliesTo(named.compiled)) {
            return bind(statement, source, dispatcher::start);
        }
        named.compiled =
                context.postponed.refresh(named.compiled, one -> arguments(statement, source, one));
        named.countRun(context.settings);
        return dispatcher.start(named.compiled, arguments(statement, source, named.compiled));
    }

    /// Evaluates the arguments of EXECUTE, and passes them with the prepared statement to `runner`.
    RunningStatement bind(
            ExecuteStmt statement,
            StatementSource source,
            BiFunction<CompiledStatement, @Nullable Object[], RunningStatement> runner) {
        var named = context.statements.get(statement.name());
        if (!statement.params().stream().allMatch(Expression.AConst.class::isInstance)) {
            // The arguments may read anything.
            context.beginStatement(true);
        }
        named.compiled = compiler.refresh(named.compiled);
        named.countRun(context.settings);
        return runner.apply(named.compiled, arguments(statement, source, named.compiled));
    }

    private @Nullable Object[] arguments(
            ExecuteStmt statement, StatementSource source, CompiledStatement compiled) {
        var types = compiled.parameterTypes();
        if (types.size() != statement.params().size()) {
            throw SqlErrors.syntax(
                            "wrong number of parameters for prepared statement \""
                                    + statement.name()
                                    + "\"")
                    .withDetail(
                            "Expected "
                                    + types.size()
                                    + " parameters but got "
                                    + statement.params().size()
                                    + ".");
        }
        return types.isEmpty()
                ? Session.NO_ARGUMENTS
                : context.engine().evaluate(source, statement.params(), types, context.work());
    }

    RunningStatement deallocate(DeallocateStmt statement) {
        context.attempt.save(context.statements, context.statements::mark);
        var name = statement.name();
        if (name == null) {
            context.statements.clear();
        } else {
            context.statements.get(name);
            context.statements.remove(name);
        }
        return RunningStatement.done(CommandTag.of(statement));
    }
}
