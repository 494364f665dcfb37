package dev.mainstay.client.jdbc;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// A data source for the connections of [MainstayDriver]. It has no pool. Thread-safe once its
/// properties are set.
public final class MainstayDataSource implements DataSource {

    private String url = "";
    private @Nullable String user;
    private @Nullable String password;
    private @Nullable PrintWriter logWriter;
    private int loginTimeout;

    /// For frameworks, which then call [#setUrl].
    public MainstayDataSource() {}

    /// @param url such as `jdbc:mainstay://db1:7400,db2:7400/shop?user=app`
    public MainstayDataSource(String url) {
        this.url = url;
    }

    public String getUrl() {
        return url;
    }

    public void setUrl(String url) {
        this.url = url;
    }

    public @Nullable String getUser() {
        return user;
    }

    public void setUser(@Nullable String user) {
        this.user = user;
    }

    public void setPassword(@Nullable String password) {
        this.password = password;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return getConnection(user, password);
    }

    /// The given user and password win over those in the URL.
    @Override
    public Connection getConnection(@Nullable String name, @Nullable String secret)
            throws SQLException {
        var given = new Properties();
        if (name != null) {
            given.setProperty("user", name);
        }
        if (secret != null) {
            given.setProperty("password", secret);
        }
        if (loginTimeout > 0) {
            given.setProperty("loginTimeout", Integer.toString(loginTimeout));
        }
        var options = Options.parse(url, given);
        options.properties().putAll(given);
        return SessionSocket.connect(options);
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return logWriter;
    }

    /// Like PostgreSQL's driver, this one logs only to [#getParentLogger].
    @Override
    public void setLogWriter(@Nullable PrintWriter out) {
        logWriter = out;
    }

    @Override
    public void setLoginTimeout(int seconds) {
        loginTimeout = seconds;
    }

    @Override
    public int getLoginTimeout() {
        return loginTimeout;
    }

    @Override
    public Logger getParentLogger() {
        return Recovery.LOG;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (isWrapperFor(type)) {
            return type.cast(this);
        }
        throw new SQLException("not a " + type.getName());
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }
}
