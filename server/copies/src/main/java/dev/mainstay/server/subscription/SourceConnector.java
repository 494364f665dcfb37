package dev.mainstay.server.subscription;

import dev.mainstay.sql.catalog.Subscription;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.subscription.ConnInfo;
import dev.mainstay.support.BoundedCall;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.postgresql.Driver;

/// Connects to PostgreSQL or Mainstay by a libpq connection string. It tries the hosts in their
/// order, until one suits `target_session_attrs`.
public final class SourceConnector {
    /// libpq waits without limit, but then one silent host would hide all later ones.
    private static final int TIMEOUT_SECONDS = 10;

    /// pgjdbc's names of the options that it takes unchanged.
    private static final Map<String, String> PROPERTIES =
            Map.of(
                    "password",
                    "password",
                    "options",
                    "options",
                    "sslmode",
                    "sslmode",
                    "sslcert",
                    "sslcert",
                    "sslkey",
                    "sslkey",
                    "sslpassword",
                    "sslpassword",
                    "sslrootcert",
                    "sslrootcert",
                    "channel_binding",
                    "channelBinding");

    private SourceConnector() {}

    /// Fails with 08006, and a message that never has the password.
    ///
    /// @param applicationName unless the connection string has one
    /// @param isReplication whether the connection also takes the commands of logical replication
    public static Connection open(ConnInfo info, String applicationName, boolean isReplication) {
        return open(info, properties(info, applicationName, isReplication), _ -> {});
    }

    /// Connects to a subscription's publisher. If the subscription requires a password, this fails
    /// unless the server asks for it.
    ///
    /// @param onFailure gets the failure of each host that is tried
    static Connection open(
            Subscription subscription, boolean isReplication, Consumer<SQLException> onFailure) {
        var info = ConnInfo.parse(subscription.connInfo());
        var properties = properties(info, subscription.name(), isReplication);
        if (subscription.requiresPassword()) {
            info.checkHasPassword();
            properties.setProperty("requireAuth", "password,md5,scram-sha-256");
        }
        return open(info, properties, onFailure);
    }

    private static Connection open(
            ConnInfo info, Properties properties, Consumer<SQLException> onFailure) {
        var wanted = info.get("target_session_attrs", "any");
        var failures = new ArrayList<String>();
        for (var kind :
                wanted.equals("prefer-standby") ? List.of("standby", "any") : List.of(wanted)) {
            for (var address : info.addresses()) {
                try {
                    return connect(url(address, info), properties, kind);
                } catch (SQLException e) {
                    onFailure.accept(e);
                    failures.add(
                            "connection to server at \"%s\", port %d failed: %s"
                                    .formatted(address.host(), address.port(), reason(e)));
                }
            }
        }
        throw new SqlException(SqlState.CONNECTION_FAILURE, String.join("\n", failures));
    }

    private static String reason(SQLException failure) {
        return String.valueOf(
                failure.getCause() instanceof IOException cause
                        ? cause.getMessage()
                        : failure.getMessage());
    }

    private static String user(ConnInfo info) {
        return info.get("user", System.getProperty("user.name"));
    }

    private static String url(ConnInfo.Address address, ConnInfo info) {
        var host = address.host().contains(":") ? "[" + address.host() + "]" : address.host();
        return "jdbc:postgresql://%s:%d/%s"
                .formatted(
                        host,
                        address.port(),
                        URLEncoder.encode(info.get("dbname", user(info)), StandardCharsets.UTF_8));
    }

    private static Properties properties(
            ConnInfo info, String applicationName, boolean isReplication) {
        var properties = new Properties();
        PROPERTIES.forEach((option, property) -> {
            var value = info.get(option);
            if (value != null) {
                properties.setProperty(property, value);
            }
        });
        if ("require".equals(info.get("sslmode")) && info.get("sslrootcert") != null) {
            // libpq verifies the certificate whenever it has an authority.
            properties.setProperty("sslmode", "verify-ca");
        }
        var timeout = Integer.toString(info.timeoutSeconds(TIMEOUT_SECONDS));
        properties.setProperty("user", user(info));
        properties.setProperty(
                "ApplicationName",
                info.get(
                        "application_name",
                        info.get("fallback_application_name", applicationName)));
        properties.setProperty("connectTimeout", timeout);
        properties.setProperty("socketTimeout", timeout);
        properties.setProperty(
                "tcpKeepAlive", Boolean.toString(info.get("keepalives", "1").equals("1")));
        properties.setProperty("gssEncMode", "disable");
        properties.setProperty("assumeMinServerVersion", "10");
        if (isReplication) {
            properties.setProperty("replication", "database");
            properties.setProperty("preferQueryMode", "simple");
        }
        return properties;
    }

    private static Connection connect(String url, Properties properties, String kind)
            throws SQLException {
        var connection =
                Objects.requireNonNull(
                        BoundedCall.mayHang(() -> new Driver().connect(url, properties)));
        try {
            checkKind(connection, kind);
            connection.setNetworkTimeout(Runnable::run, 0);
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    private static void checkKind(Connection connection, String kind) throws SQLException {
        if (kind.equals("any")) {
            return;
        }
        try (var statement = connection.createStatement();
                var row =
                        statement.executeQuery(
                                "SELECT pg_catalog.pg_is_in_recovery(),"
                                        + " pg_catalog.current_setting('transaction_read_only')")) {
            row.next();
            boolean isStandby = row.getBoolean(1);
            boolean isReadOnly = row.getString(2).equals("on");
            var refusal =
                    switch (kind) {
                        case "primary" -> isStandby ? "server is in hot standby mode" : null;
                        case "standby" -> isStandby ? null : "server is not in hot standby mode";
                        case "read-write" -> isReadOnly ? "session is read-only" : null;
                        default -> isReadOnly ? null : "session is not read-only";
                    };
            if (refusal != null) {
                throw new SQLException(refusal);
            }
        }
    }
}
