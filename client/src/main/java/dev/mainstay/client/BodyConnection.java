package dev.mainstay.client;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;

/// The connection as the body of [SqlTransactions] sees it. Code that manages a transaction of its
/// own joins the outer one, because a part that it committed would be repeated by a retry.
final class BodyConnection implements InvocationHandler {

    private final Connection connection;
    private boolean isRollbackOnly;

    BodyConnection(Connection connection) {
        this.connection = connection;
    }

    Connection proxy() {
        // Programs cast a connection to pgjdbc's interfaces, for COPY.
        Class<?>[] types = {
            connection instanceof BaseConnection ? BaseConnection.class : Connection.class
        };
        return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), types, this);
    }

    /// Returns true if the body has rolled back, so that nothing may be committed.
    boolean isRollbackOnly() {
        return isRollbackOnly;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
            throws Throwable {
        var name = method.getName();
        if (name.equals("rollback") && arguments == null) {
            isRollbackOnly = true;
            return null;
        }
        try {
            return switch (name) {
                case "commit", "setAutoCommit", "close" -> null;
                case "equals" -> arguments != null && arguments[0] == proxy;
                default -> method.invoke(connection, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
