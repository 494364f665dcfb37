package dev.mainstay.sql;

import dev.mainstay.sql.analyze.VariableResolver;
import dev.mainstay.sql.engine.prepare.PlannedStatement;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.session.Engine;
import dev.mainstay.sql.session.statement.StatementSource;
import dev.mainstay.sql.txn.MemoryReplica;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// A server on which another session plans each statement first, also those of routines. That
/// session plans once with the default settings, whose plan may be wrong for the statement, and
/// once with the statement's own. It has its own time and role, and runs no plan.
final class EarlierSession {

    private static final List<String> COPIED =
            List.of("search_path", "TimeZone", "DateStyle", "IntervalStyle", "ha.postgres_version");

    final MemoryServer server =
            MemoryServer.over(MemoryReplica.standalone()).wrapper(this::wrap).start();

    /// How many statements have got the other session's plan.
    int sharedPlans;

    private boolean isPlanning;

    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    private Engine wrap(Engine engine) {
        InvocationHandler handler =
                (_, method, arguments) -> {
                    var earlier =
                            method.getName().equals("prepare")
                                            && arguments.length == 4
                                            && !isPlanning
                                    ? planElsewhere(
                                            (StatementSource) arguments[0],
                                            (List<Integer>) arguments[1],
                                            (VariableResolver) arguments[2],
                                            (Engine.StatementContext) arguments[3])
                                    : null;
                    try {
                        var result = method.invoke(engine, arguments);
                        if (earlier != null
                                && result instanceof PlannedStatement own
                                && own.plan() == earlier.plan()) {
                            sharedPlans++;
                        }
                        return result;
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                };
        return (Engine)
                Proxy.newProxyInstance(
                        Engine.class.getClassLoader(), new Class<?>[] {Engine.class}, handler);
    }

    private @Nullable PlannedStatement planElsewhere(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            Engine.StatementContext work)
            throws Exception {
        var settings = new HashMap<String, String>();
        COPIED.forEach(name -> settings.put(name, work.settings().get(name)));
        var task =
                new FutureTask<@Nullable PlannedStatement>(() -> {
                    var _ = plan(source, types, variables, Map.of());
                    return plan(source, types, variables, settings);
                });
        isPlanning = true;
        try {
            // The calling thread holds the state of its own statement.
            Thread.ofPlatform().start(task);
            return task.get();
        } finally {
            isPlanning = false;
        }
    }

    /// Returns null if the statement fails here, as one does that names an uncommitted table.
    private @Nullable PlannedStatement plan(
            StatementSource source,
            List<Integer> types,
            @Nullable VariableResolver variables,
            Map<String, String> settings) {
        try (var session = server.open(new TextClient())) {
            settings.forEach(session.settings()::setDefaultUnchecked);
            session.query("begin; set lock_timeout = 1");
            session.context().beginStatement(true);
            try {
                return (PlannedStatement)
                        server.engine().prepare(source, types, variables, session.context().work());
            } finally {
                // Scripts read the number of rollbacks.
                session.query("commit");
            }
        } catch (SqlException | StackOverflowError _) {
            return null;
        }
    }
}
