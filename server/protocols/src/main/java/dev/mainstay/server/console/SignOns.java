package dev.mainstay.server.console;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import dev.mainstay.server.pgwire.PasswordLogin;
import dev.mainstay.sql.catalog.CatalogSnapshot;
import dev.mainstay.sql.catalog.CatalogView.Role;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.SqlThreads;
import dev.mainstay.sql.session.Sessions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;

/// The users who have signed on to this node's console, by their tokens. Thread-safe.
///
/// Every request is checked against the current roles and login rules, so a token ends when its
/// role is dropped, may no longer log in, or gets another password.
final class SignOns {

    private static final String BEARER = "Bearer ";

    /// A user whose login has succeeded.
    record User(Role role, String database, InetSocketAddress from, boolean hadPassword) {}

    private final Cache<String, User> users =
            CacheBuilder.newBuilder()
                    .maximumSize(1_000)
                    .expireAfterAccess(Duration.ofMinutes(30))
                    .expireAfterWrite(Duration.ofHours(12))
                    .build();
    private final SecureRandom random = new SecureRandom();
    private final Sessions sessions;
    private final PasswordLogin login;

    SignOns(Sessions sessions, PasswordLogin login) {
        this.sessions = sessions;
        this.login = login;
    }

    /// Checks a login. A password that is given must be right, even where none is needed.
    User authenticate(HttpExchange exchange, Map<String, String> fields) throws IOException {
        var password = fields.getOrDefault("password", "");
        var database = fields.getOrDefault("database", "postgres");
        var attempt =
                attempt(exchange, fields.getOrDefault("user", ""), database, !password.isEmpty());
        sessions.tryCatchUp();
        var role = login.admit("console", attempt, password, catalog());
        return new User(role, database, exchange.getRemoteAddress(), !password.isEmpty());
    }

    /// Returns a new token for a user.
    String remember(User user) {
        var bytes = new byte[32];
        random.nextBytes(bytes);
        var token = HexFormat.of().formatHex(bytes);
        users.put(token, user);
        return token;
    }

    /// Returns the user whose token a request carries.
    User require(HttpExchange exchange) throws IOException, HttpRefusal {
        var user = users.getIfPresent(token(exchange));
        if (user == null) {
            throw new HttpRefusal(401, "You are not signed on to this node.");
        }
        var attempt = attempt(exchange, user.role.name(), user.database, user.hadPassword);
        try {
            var role = login.recheck(attempt, user.role, user.hadPassword, catalog());
            return new User(role, user.database, exchange.getRemoteAddress(), user.hadPassword);
        } catch (SqlException e) {
            if (e.code().startsWith("28")) {
                forget(exchange);
            }
            throw e;
        }
    }

    void forget(HttpExchange exchange) {
        users.invalidate(token(exchange));
    }

    private static String token(HttpExchange exchange) {
        var header = exchange.getRequestHeaders().getFirst("Authorization");
        return header != null && header.startsWith(BEARER) ? header.substring(BEARER.length()) : "";
    }

    private PasswordLogin.Attempt attempt(
            HttpExchange exchange, String user, String database, boolean hasPassword) {
        return new PasswordLogin.Attempt(
                user,
                database,
                exchange.getRemoteAddress().getAddress(),
                exchange instanceof HttpsExchange,
                login.source(exchange.getRequestHeaders()::getFirst),
                hasPassword);
    }

    private CatalogSnapshot catalog() {
        return SqlThreads.call("sql-console", sessions::currentCatalog);
    }
}
