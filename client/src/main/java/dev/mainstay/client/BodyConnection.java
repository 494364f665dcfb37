package dev.mainstay.client;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;

/// The connection as the body of [SqlTransactions] sees it. Code that manages a transaction of its
/// own joins the outer one, because a part that it committed would be repeated by a retry. For the
/// same reason, its statements refuse a text that would end the transaction.
final class BodyConnection {

    private static final Set<String> IGNORED = Set.of("commit", "setAutoCommit", "close");

    /// How the names of the methods begin whose first argument is SQL.
    private static final List<String> TAKE_SQL = List.of("exec", "prepare", "addBatch");

    private final Connection proxy;
    private boolean isRollbackOnly;

    BodyConnection(Connection connection) {
        proxy = (Connection) wrap(connection, Connection.class);
    }

    Connection proxy() {
        return proxy;
    }

    /// Returns true if the body has rolled back, so that nothing may be committed.
    boolean isRollbackOnly() {
        return isRollbackOnly;
    }

    private Object wrap(Object target, Class<?> type) {
        // Programs cast to pgjdbc's interfaces, as for COPY.
        var types = Stream.of(type, BaseConnection.class, PGStatement.class).distinct();
        return Proxy.newProxyInstance(
                target.getClass().getClassLoader(),
                types.filter(one -> one.isInstance(target)).toArray(Class<?>[]::new),
                (self, method, arguments) -> invoke(target, self, method, arguments));
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    private @Nullable Object invoke(
            Object target, Object self, Method method, Object @Nullable [] arguments)
            throws Throwable {
        var name = method.getName();
        if (name.equals("equals")) {
            return arguments != null && arguments[0] == self;
        }
        if (target instanceof Statement && name.equals("getConnection")) {
            return proxy;
        }
        if (target instanceof Connection && name.equals("rollback") && arguments == null) {
            isRollbackOnly = true;
            return null;
        }
        if (target instanceof Connection && IGNORED.contains(name)) {
            return null;
        }
        if (arguments != null
                && arguments[0] instanceof String text
                && TAKE_SQL.stream().anyMatch(name::startsWith)
                && TransactionEnds.occurIn(text)) {
            isRollbackOnly = true;
            throw new SQLException("the body must not send COMMIT or ROLLBACK", "2D000");
        }
        try {
            var result = method.invoke(target, arguments);
            var type =
                    name.equals("unwrap")
                            ? (Class<?>) Objects.requireNonNull(arguments)[0]
                            : method.getReturnType();
            return type.isInterface()
                            && (result instanceof Statement || result instanceof Connection)
                    ? wrap(result, type)
                    : result;
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
