package dev.mainstay.server.admin.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.gateway.Gateway;
import dev.mainstay.server.security.AccessControl;
import dev.mainstay.server.security.Caller;
import dev.mainstay.server.security.Credentials;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Refusal;
import dev.mainstay.server.security.Right;
import dev.mainstay.server.security.ThrottledAudit;
import dev.mainstay.server.security.Tls;
import dev.mainstay.server.telemetry.FileHandles;
import dev.mainstay.server.telemetry.Metrics;
import dev.mainstay.server.transport.NameResolver;
import dev.mainstay.support.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The HTTP port of a node, open until [#close].
///
/// Requests run on virtual threads. GET, HEAD and OPTIONS answer alike, the latter two without a
/// body, as load balancers expect of Patroni.
public final class HttpPort implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HttpPort.class);
    private static final String JSON = "application/json";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    private static final String SECONDS_MAX = "10";

    private final HttpServer server;
    private final Threads threads = Threads.virtual("http");
    private final Gateway gateway;
    private final Metrics metrics;
    private final StatusPages pages;
    private final AccessControl access;
    private final ThrottledAudit audit = new ThrottledAudit();

    private HttpPort(NodeConfig config, Gateway gateway, Metrics metrics, Security security)
            throws IOException {
        this.gateway = gateway;
        this.metrics = metrics;
        this.pages = new StatusPages(gateway, config);
        this.access = security.access;
        setLimits(FileHandles.OF_PROCESS.setAsideForHttp(config.http().connectionsMax()));
        var listen = config.listen();
        server = server(new InetSocketAddress(listen.host(), listen.httpPort()), security.tls);
        // With TLS the JDK asks for each client's name, and health checks would wait for DNS.
        server.setExecutor(work -> threads.execute(NameResolver.withoutReverseLookups(work)));
        server.createContext("/", this::handle);
        server.start();
    }

    /// Opens the port. The caller closes it.
    public static HttpPort open(
            NodeConfig config, Gateway gateway, Metrics metrics, Security security)
            throws IOException {
        return new HttpPort(config, gateway, metrics, security);
    }

    /// Passes the requests below a path to a handler, if their callers have the right to the page.
    public void serve(String path, HttpHandler handler) {
        server.createContext(path, exchange -> handleBy(handler, exchange));
    }

    private void handleBy(HttpHandler handler, HttpExchange exchange) throws IOException {
        var path = exchange.getRequestURI().getPath();
        var caller = access.identify(credentials(exchange, false));
        var right = Right.ofPage(path);
        var refusal = access.refusal(caller, right);
        if (refusal == null) {
            handler.handle(exchange);
            return;
        }
        try (exchange) {
            send(exchange, right == null ? noSuchPath(path) : refuse(exchange, caller, refusal));
        }
    }

    /// The port's access control and encryption.
    ///
    /// @param tls null for plain text
    public record Security(AccessControl access, @Nullable Tls tls) {}

    private static HttpServer server(InetSocketAddress address, @Nullable Tls tls)
            throws IOException {
        if (tls == null) {
            return HttpServer.create(address, 0);
        }
        var secure = HttpsServer.create(address, 0);
        secure.setHttpsConfigurator(new OptionalClientAuth(tls.context()));
        return secure;
    }

    /// Requests a client certificate without requiring one, because health checks are open to all.
    private static final class OptionalClientAuth extends HttpsConfigurator {

        OptionalClientAuth(SSLContext tls) {
            super(tls);
        }

        @Override
        public void configure(HttpsParameters parameters) {
            var wanted = getSSLContext().getDefaultSSLParameters();
            wanted.setWantClientAuth(true);
            parameters.setSSLParameters(wanted);
        }
    }

    /// Sets the limits of the JDK's server, which reads these properties once, when its first class
    /// loads.
    private static void setLimits(int connections) {
        System.setProperty("jdk.httpserver.maxConnections", String.valueOf(connections));
        System.setProperty("sun.net.httpserver.maxIdleConnections", String.valueOf(connections));
        System.setProperty("sun.net.httpserver.maxReqTime", SECONDS_MAX);
        System.setProperty("sun.net.httpserver.maxRspTime", SECONDS_MAX);
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private record Answer(int status, String type, String body) {}

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            send(exchange, answer(exchange));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // Without this the JDK's server drops the connection and says nothing.
            LOG.error("{} failed", exchange.getRequestURI(), e);
            throw e;
        }
    }

    private Answer answer(HttpExchange exchange) throws InterruptedException {
        var uri = exchange.getRequestURI();
        var path = uri.getPath();
        if (!isReadMethod(exchange.getRequestMethod())) {
            return refusal(405, "only GET, HEAD and OPTIONS");
        }
        var right = Right.ofPage(path);
        if (right == null) {
            return noSuchPath(path);
        }
        var caller = access.identifyWithPassword(credentials(exchange, right != Right.HEALTH));
        var refusal = access.refusal(caller, right);
        if (refusal != null) {
            return refuse(exchange, caller, refusal);
        }
        return switch (path) {
            case "/metrics" -> new Answer(200, PROMETHEUS, metrics.scrape());
            case "/patroni" -> new Answer(200, JSON, pages.node(new Health(gateway)));
            case "/cluster" -> new Answer(200, JSON, pages.cluster());
            case "/history" -> new Answer(200, JSON, pages.history());
            case "/config" -> new Answer(200, JSON, "{}");
            default ->
                    check(path, uri.getRawQuery(), access.refusal(caller, Right.METRICS) == null);
        };
    }

    /// @param isPasswordRead false for health checks: a wrong password is answered with a delay,
    ///   and a load balancer would take all nodes for dead
    private Credentials credentials(HttpExchange exchange, boolean isPasswordRead) {
        var headers = exchange.getRequestHeaders();
        var session = exchange instanceof HttpsExchange secure ? secure.getSSLSession() : null;
        var chain = Tls.peerChain(session);
        var tls = access.tls();
        return new Credentials(
                exchange.getRemoteAddress().getAddress(),
                session != null,
                // The certificate may have been revoked since the connection began.
                chain != null && tls != null && tls.isTrusted(chain) ? chain : null,
                isPasswordRead ? headers.getFirst("Authorization") : null,
                headers.getFirst(OperatorKey.HEADER),
                access.source(headers::getFirst));
    }

    private Answer refuse(HttpExchange exchange, Caller caller, Refusal why) {
        var path = exchange.getRequestURI().getPath();
        audit.refused(
                "http", caller.name(), caller.credentials().host(), path + ": " + why.message());
        if (why.asksForLogin()) {
            exchange.getResponseHeaders().set("WWW-Authenticate", "Basic realm=\"mainstay\"");
        }
        return refusal(why.asksForLogin() ? 401 : 403, why.message());
    }

    private static Answer noSuchPath(String path) {
        return refusal(404, "no such path: " + path);
    }

    /// @param isDetailed whether the caller may see the body of `/patroni`
    private Answer check(String path, @Nullable String rawQuery, boolean isDetailed) {
        var check = HealthCheck.find(path);
        var query = HealthQuery.parse(rawQuery);
        if (check.isEmpty()) {
            return noSuchPath(path);
        }
        if (query.isEmpty()) {
            return refusal(400, "lag must be a size such as 16MB");
        }
        var health = new Health(gateway);
        boolean passes = health.passes(check.get(), query.get());
        return new Answer(
                passes ? 200 : 503,
                JSON,
                isDetailed ? pages.node(health) : StatusPages.brief(health));
    }

    private static boolean isReadMethod(String method) {
        return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    }

    private static Answer refusal(int status, String error) {
        return new Answer(status, JSON, StatusPages.json(Map.of("error", error)));
    }

    private static void send(HttpExchange exchange, Answer answer) throws IOException {
        var body = answer.body().getBytes(StandardCharsets.UTF_8);
        exchange.getResponseHeaders().set("Content-Type", answer.type());
        exchange.getResponseHeaders().set("Cache-Control", "no-store");
        if (!Set.of("HEAD", "OPTIONS").contains(exchange.getRequestMethod())) {
            exchange.sendResponseHeaders(answer.status(), body.length);
            exchange.getResponseBody().write(body);
        } else {
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(body.length));
            exchange.sendResponseHeaders(answer.status(), -1);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
