package dev.mainstay.sql.subscription;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A libpq connection string whose options are all honoured. An option of libpq that we cannot
/// honour gives 0A000. No environment variable supplies a default.
public final class ConnInfo {
    private static final int DEFAULT_PORT = 5432;
    private static final Pattern HOST_NAME = Pattern.compile("[\\w.:%-]+");

    /// PostgreSQL's subscriber also replaces `client_encoding` and `replication` by its own values.
    private static final Set<String> FREE =
            Set.of(
                    "host",
                    "hostaddr",
                    "port",
                    "dbname",
                    "user",
                    "password",
                    "connect_timeout",
                    "options",
                    "application_name",
                    "fallback_application_name",
                    "sslcert",
                    "sslkey",
                    "sslpassword",
                    "sslrootcert",
                    "client_encoding",
                    "replication");

    /// The options of which only some values are honoured.
    private static final Map<String, Set<String>> CHOICES =
            Map.of(
                    "sslmode",
                            Set.of(
                                    "disable",
                                    "allow",
                                    "prefer",
                                    "require",
                                    "verify-ca",
                                    "verify-full"),
                    "channel_binding", Set.of("disable", "prefer", "require"),
                    "target_session_attrs",
                            Set.of(
                                    "any",
                                    "read-write",
                                    "read-only",
                                    "primary",
                                    "standby",
                                    "prefer-standby"),
                    "keepalives", Set.of("0", "1"),
                    "gssencmode", Set.of("disable", "prefer"),
                    "sslcompression", Set.of("0"),
                    "sslsni", Set.of("1"),
                    "ssl_min_protocol_version", Set.of("TLSv1.2"));

    private static final Set<String> REFUSED =
            Set.of(
                    "passfile",
                    "service",
                    "keepalives_idle",
                    "keepalives_interval",
                    "keepalives_count",
                    "tcp_user_timeout",
                    "sslcrl",
                    "sslcrldir",
                    "requirepeer",
                    "requiressl",
                    "ssl_max_protocol_version",
                    "krbsrvname",
                    "gsslib");

    private final Map<String, String> options;

    /// One of the servers to try.
    public record Address(String host, int port) {}

    private ConnInfo(Map<String, String> options) {
        this.options = options;
    }

    /// Parses either form of connection string. Fails with 42601 or 0A000.
    public static ConnInfo parse(String text) {
        var options = ConnInfoParser.parse(text);
        options.values().removeIf(String::isEmpty);
        options.forEach((name, value) -> {
            if (REFUSED.contains(name)) {
                throw SqlException.unsupported("the connection option \"" + name + "\"");
            }
            if (!CHOICES.getOrDefault(name, Set.of(value)).contains(value)) {
                throw SqlException.unsupported(
                        "the connection option \"" + name + "=" + value + "\"");
            }
        });
        return new ConnInfo(options);
    }

    static boolean isOption(String name) {
        return FREE.contains(name) || CHOICES.containsKey(name) || REFUSED.contains(name);
    }

    public Map<String, String> options() {
        return Map.copyOf(options);
    }

    /// Returns an option's value, or null if it is missing or empty.
    public @Nullable String get(String name) {
        return options.get(name);
    }

    public String get(String name, String otherwise) {
        return options.getOrDefault(name, otherwise);
    }

    /// Throws 2F003 if the string has no password.
    public void checkHasPassword() {
        if (get("password", "").isEmpty()) {
            throw new SqlException(
                            SqlState.S_R_E_PROHIBITED_SQL_STATEMENT_ATTEMPTED,
                            "password is required")
                    .withDetail("Non-superusers must provide a password in the connection string.");
        }
    }

    /// Returns `connect_timeout` in seconds; 0 for no limit.
    public int timeoutSeconds(int otherwise) {
        var text = get("connect_timeout", Integer.toString(otherwise)).strip();
        if (!text.matches("-?[0-9]{1,6}")) {
            throw unusable(
                    "invalid integer value \""
                            + text
                            + "\" for connection option \"connect_timeout\"");
        }
        return Math.max(0, Integer.parseInt(text));
    }

    /// Returns the servers in the order in which to try them. Like libpq, it finds faulty addresses
    /// only now, and fails with 08006.
    public List<Address> addresses() {
        if (get("hostaddr") != null
                && get("host") != null
                && "verify-full".equals(get("sslmode"))) {
            throw unusable("hostaddr is not supported together with host and sslmode=verify-full");
        }
        var hosts = get("hostaddr", get("host", "")).split(",", -1);
        var ports = get("port", "").split(",", -1);
        if (ports.length != 1 && ports.length != hosts.length) {
            throw unusable(
                    "could not match %d port numbers to %d hosts"
                            .formatted(ports.length, hosts.length));
        }
        var addresses = new ArrayList<Address>();
        for (int i = 0; i < hosts.length; i++) {
            int port = port(ports[ports.length == 1 ? 0 : i].strip());
            if (!HOST_NAME.matcher(hosts[i]).matches()) {
                throw unusable("\"" + hosts[i] + "\" is no host name or IP address")
                        .withHint("Name a host. Unix-domain sockets are not supported.");
            }
            addresses.add(new Address(hosts[i], port));
        }
        return addresses;
    }

    private static int port(String text) {
        int port =
                text.isEmpty()
                        ? DEFAULT_PORT
                        : text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > 0xFFFF) {
            throw unusable("invalid port number: \"" + text + "\"");
        }
        return port;
    }

    private static SqlException unusable(String reason) {
        return new SqlException(SqlState.CONNECTION_FAILURE, reason);
    }
}
