package dev.mainstay.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Joiner;
import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.pgwire.PasswordLogin;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.session.Sessions;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the console on the HTTP port. Any thread.
///
/// Everything that the console shows or does is a fixed SQL statement, which runs as the role that
/// has signed on. The console therefore has no privileges of its own.
///
/// The browser sends its token in a header, and no cookie exists, so another site cannot act in the
/// user's name. Nor can it sign on: a JSON request needs a CORS preflight, which is refused.
public final class Console implements HttpHandler {

    public static final String PATH = "/console";

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final Gson GSON = new Gson();
    private static final String JSON = "application/json";
    private static final String API = PATH + "/api/";
    private static final int BODY_BYTES_MAX = 8_192;
    private static final String POLICY =
            "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private final NodeConfig config;
    private final SignOns signOns;
    private final ConsoleSql sql;

    public Console(NodeConfig config, Sessions sessions, PasswordLogin login) {
        this.config = config;
        signOns = new SignOns(sessions, login);
        sql = new ConsoleSql(sessions);
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            try {
                route(exchange);
            } catch (HttpRefusal e) {
                sendError(exchange, e.status, String.valueOf(e.getMessage()));
            } catch (SqlException e) {
                if (e.getCause() != null) {
                    LOG.error("a statement of the console failed", e);
                }
                sendError(exchange, status(e), describe(e));
            } catch (RuntimeException | Error e) {
                LOG.error("a request of the console failed", e);
                sendError(exchange, 500, "internal error: see the node's journal");
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void route(HttpExchange exchange)
            throws IOException, HttpRefusal, InterruptedException {
        var path = exchange.getRequestURI().getPath();
        if (path.startsWith(API)) {
            send(exchange, 200, JSON, call(exchange, path.substring(API.length())).getBytes(UTF_8));
        } else if (path.equals(PATH)) {
            exchange.getResponseHeaders().set("Location", "console/");
            exchange.sendResponseHeaders(302, -1);
        } else {
            var name = path.equals(PATH + "/") ? "/index.html" : path.substring(PATH.length());
            var content = ConsoleFiles.read(name);
            send(exchange, 200, ConsoleFiles.type(name), content);
        }
    }

    private String call(HttpExchange exchange, String name)
            throws IOException, HttpRefusal, InterruptedException {
        if (exchange.getRequestMethod().equals("GET")) {
            return name.equals("node")
                    ? GSON.toJson(Map.of("name", config.name()))
                    : sql.report(signOns.require(exchange), name, arguments(exchange));
        }
        var fields = fields(exchange);
        return switch (name) {
            case "sign-on" -> {
                var user = signOns.authenticate(exchange, fields);
                // The first statement finds out whether the role may connect to the database.
                var _ = sql.report(user, "privileges");
                yield GSON.toJson(Map.of("token", signOns.remember(user)));
            }
            case "sign-off" -> {
                signOns.forget(exchange);
                yield "{}";
            }
            default -> sql.act(signOns.require(exchange), name, fields);
        };
    }

    /// Returns the arguments of a report, which follow its name as in `?60&3600`.
    private static String[] arguments(HttpExchange exchange) {
        var query = exchange.getRequestURI().getQuery();
        return query == null ? new String[0] : query.split("&", -1);
    }

    /// Reads the body of a POST: a JSON object of texts and numbers.
    private static Map<String, String> fields(HttpExchange exchange)
            throws IOException, HttpRefusal {
        if (!exchange.getRequestMethod().equals("POST")) {
            throw new HttpRefusal(405, "only GET and POST");
        }
        var type = String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type"));
        if (!type.equals(JSON) && !type.startsWith(JSON + ";")) {
            throw new HttpRefusal(415, "the body must be " + JSON);
        }
        var body = exchange.getRequestBody().readNBytes(BODY_BYTES_MAX + 1);
        if (body.length > BODY_BYTES_MAX) {
            throw new HttpRefusal(413, "the body has more than " + BODY_BYTES_MAX + " bytes");
        }
        try {
            var fields = new HashMap<String, String>();
            JsonParser.parseString(new String(body, UTF_8))
                    .getAsJsonObject()
                    .asMap()
                    .forEach((name, value) ->
                            fields.put(name, value.getAsJsonPrimitive().getAsString()));
            return fields;
        } catch (JsonParseException | IllegalStateException _) {
            throw new HttpRefusal(400, "the body must be a JSON object of texts and numbers");
        }
    }

    private static int status(SqlException error) {
        if (error.code().startsWith("28")) {
            return 401;
        }
        return error.state() == SqlState.INSUFFICIENT_PRIVILEGE ? 403 : 409;
    }

    private static String describe(SqlException error) {
        return Joiner.on('\n')
                .skipNulls()
                .join(error.getMessage(), error.fields().detail(), error.fields().hint());
    }

    private static void sendError(HttpExchange exchange, int status, String message)
            throws IOException {
        send(exchange, status, JSON, GSON.toJson(Map.of("error", message)).getBytes(UTF_8));
    }

    private static void send(HttpExchange exchange, int status, String type, byte[] body)
            throws IOException {
        var headers = exchange.getResponseHeaders();
        headers.set("Content-Type", type + "; charset=utf-8");
        headers.set("Content-Security-Policy", POLICY);
        headers.set("X-Content-Type-Options", "nosniff");
        headers.set("Cache-Control", "no-store");
        boolean isHead = exchange.getRequestMethod().equals("HEAD");
        exchange.sendResponseHeaders(status, isHead ? -1 : body.length);
        if (!isHead) {
            exchange.getResponseBody().write(body);
        }
    }
}
