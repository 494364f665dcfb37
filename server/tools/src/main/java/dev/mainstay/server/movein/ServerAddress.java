package dev.mainstay.server.movein;

import dev.mainstay.server.subscription.SourceConnector;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.subscription.ConnInfo;
import java.sql.Connection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Where a database is and how to log in, as libpq's options. Only [#withPassword] reveals the
/// password. Immutable.
public final class ServerAddress {
    private static final String TARGET_PORT = "7400";
    private static final String SESSION_KIND = "target_session_attrs";

    /// The options that `PGUSER` and the like give the target.
    private static final List<String> FROM_ENVIRONMENT =
            List.of("user", "password", "sslmode", "sslrootcert", "sslcert", "sslkey");

    private final String side;
    private final Map<String, String> options;

    private ServerAddress(String side, Map<String, String> options) {
        this.side = side;
        this.options = options;
    }

    /// Parses the source's connection string. The environment describes the target, and is ignored.
    public static ServerAddress ofSource(String text) {
        var options = parse("source", text);
        options.putIfAbsent("user", System.getProperty("user.name"));
        options.putIfAbsent("dbname", options.get("user"));
        return complete("source", options);
    }

    /// Parses the target's connection string, which may be empty. The defaults are those of the
    /// environment, then a local cluster, and the name of the source's database.
    public static ServerAddress ofTarget(
            String text, Map<String, String> environment, ServerAddress source) {
        var options = parse("target", text);
        if (!options.containsKey("host") && !options.containsKey("hostaddr")) {
            options.put("host", environment.getOrDefault("PGHOST", "127.0.0.1"));
            options.putIfAbsent("port", environment.getOrDefault("PGPORT", TARGET_PORT));
        }
        for (var option : FROM_ENVIRONMENT) {
            options.computeIfAbsent(
                    option, _ -> environment.get("PG" + option.toUpperCase(Locale.ROOT)));
        }
        // A URI with several hosts has an empty port for each that it leaves out.
        options.merge(
                "port",
                TARGET_PORT,
                (given, _) -> given.replaceAll("(?<![^,])(?![^,])", TARGET_PORT));
        options.putIfAbsent("user", "postgres");
        options.putIfAbsent("dbname", source.database());
        return complete("target", options);
    }

    private static Map<String, String> parse(String side, String text) {
        try {
            return new TreeMap<>(ConnInfo.parse(text).options());
        } catch (SqlException e) {
            throw malformed(side, e);
        }
    }

    /// The parser's own message is withheld, because it may quote a part of the password.
    private static MoveInFailure malformed(String side, SqlException e) {
        return new MoveInFailure(
                e.state() == SqlState.FEATURE_NOT_SUPPORTED
                        ? side + ": " + e.getMessage()
                        : "the "
                                + side
                                + " is not of the form postgresql://USER@HOST:PORT/DATABASE");
    }

    private static ServerAddress complete(String side, Map<String, String> options) {
        options.remove("application_name");
        options.remove("fallback_application_name");
        // A session's kind does not tell the primary, because a move makes each side read-only.
        options.remove(SESSION_KIND);
        var address = new ServerAddress(side, options);
        try {
            var servers = address.info().addresses();
            if (servers.size() > 1) {
                options.put(SESSION_KIND, "primary");
            }
            var first = servers.getFirst();
            options.computeIfAbsent(
                    "password",
                    _ ->
                            PasswordFile.find(
                                    PasswordFile.standard(),
                                    List.of(
                                            first.host(),
                                            Integer.toString(first.port()),
                                            address.database(),
                                            address.user())));
        } catch (SqlException e) {
            throw malformed(side, e);
        }
        return address;
    }

    /// Returns the address with a password from `prompt`, if it has none and the server wants one.
    public ServerAddress askingForPassword(Function<String, String> prompt) {
        if (password().isPresent()) {
            return this;
        }
        try (var session = new SqlConnection(this)) {
            session.execute("");
            return this;
        } catch (MoveInFailure e) {
            return e.reason().contains("password")
                    ? with(
                            "password",
                            prompt.apply("Password of " + user() + " on the " + side + ": "))
                    : this;
        }
    }

    ServerAddress inDatabase(String name) {
        return with("dbname", name);
    }

    private ServerAddress with(String option, String value) {
        var changed = new TreeMap<>(options);
        changed.put(option, value);
        return new ServerAddress(side, changed);
    }

    String database() {
        return Objects.requireNonNull(options.get("dbname"));
    }

    private String user() {
        return Objects.requireNonNull(options.get("user"));
    }

    Optional<String> password() {
        return Optional.ofNullable(options.get("password"));
    }

    /// Returns the connection string for a subscription.
    String withPassword() {
        return text(options);
    }

    /// Returns a connection string that may appear on a command line.
    String withoutPassword() {
        var visible = new TreeMap<>(options);
        visible.keySet().removeAll(List.of("password", "sslpassword"));
        return text(visible);
    }

    private static String text(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option ->
                        option.getKey()
                                + "='"
                                + option.getValue().replaceAll("['\\\\]", "\\\\$0")
                                + "'")
                .collect(Collectors.joining(" "));
    }

    private ConnInfo info() {
        return ConnInfo.parse(withPassword());
    }

    Connection connect(boolean isReplication) {
        try {
            return SourceConnector.open(info(), SqlConnection.APPLICATION_NAME, isReplication);
        } catch (SqlException e) {
            throw new MoveInFailure(side, "08006", String.valueOf(e.getMessage()));
        }
    }

    /// Returns `source` or `target`.
    String side() {
        return side;
    }

    /// Returns the hosts and the database, as in `127.0.0.1:7400/shop`.
    @Override
    public String toString() {
        return info().addresses().stream()
                .map(server -> server.host() + ":" + server.port())
                .collect(Collectors.joining(",", "", "/" + database()));
    }
}
