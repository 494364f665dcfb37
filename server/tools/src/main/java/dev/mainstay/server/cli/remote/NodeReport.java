package dev.mainstay.server.cli.remote;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.annotations.SerializedName;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.security.OperatorKey;
import dev.mainstay.server.security.Tls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The status that a node reports on its HTTP port.
///
/// @param leader the leader's name; "" if it knows none
/// @param isReady whether it is a serving leader, a follower that has caught up, or fenced
/// @param lag the log entries that it knows to be committed and has not applied
/// @param isDiskFull whether it refuses writes that need space
/// @param isFenced whether it refuses all writes, because another site takes over
public record NodeReport(
        String role,
        String leader,
        boolean isReady,
        long term,
        long applied,
        long lag,
        boolean isDiskFull,
        boolean isFenced) {

    /// The exit code if a cluster serves, but needs attention. Exit code 2 is a usage error.
    public static final int DEGRADED = 3;

    public static final Optional<NodeReport> NONE = Optional.empty();

    private static final int ANSWER_MILLIS_MAX = 1_000;
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::");

    /// The part of `/patroni` that a report needs.
    private record Page(@Nullable Status mainstay) {}

    private record Status(
            String role,
            String leader,
            boolean ready,
            long term,
            long applied,
            long lag,
            @SerializedName("disk_full") boolean isDiskFull,
            boolean fenced) {}

    public static String nearlyFull(String name) {
        return "%s: its disk is nearly full, so writes that need space are refused; what is kept free is disk.reserve"
                .formatted(name);
    }

    /// Fetches `/patroni` over a plain socket: loading an HTTP client would take longer than the
    /// rest of the command.
    public static Optional<NodeReport> fetch(NodeConfig config) {
        var listenHost = config.listen().host();
        var host = WILDCARDS.contains(listenHost) ? "localhost" : listenHost;
        var key =
                OperatorKey.read(config.directory())
                        .map(k -> OperatorKey.HEADER + ": " + k + "\r\n");
        try (var plain = new Socket()) {
            var at = new InetSocketAddress(host, config.listen().httpPort());
            plain.connect(at, ANSWER_MILLIS_MAX);
            plain.setSoTimeout(ANSWER_MILLIS_MAX);
            var socket = config.security().isHttpEncrypted() ? secured(plain, config) : plain;
            socket.getOutputStream()
                    .write(
                            ("GET /patroni HTTP/1.0\r\nHost: "
                                            + host
                                            + "\r\n"
                                            + key.orElse("")
                                            + "\r\n")
                                    .getBytes(StandardCharsets.US_ASCII));
            var answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            int body = answer.indexOf("\r\n\r\n");
            return body < 0 ? Optional.empty() : parse(answer.substring(body + 4));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static Socket secured(Socket plain, NodeConfig config) throws IOException {
        var security = config.security();
        if (security.certificate() == null || security.key() == null) {
            throw new IOException("no certificate");
        }
        return Tls.open(new Tls.Pems(security.certificate(), security.key(), security.clientCa()))
                .context()
                .getSocketFactory()
                .createSocket(plain, "localhost", plain.getPort(), true);
    }

    private static Optional<NodeReport> parse(String body) {
        try {
            return Optional.ofNullable(new Gson().fromJson(body, Page.class))
                    .map(Page::mainstay)
                    .map(status ->
                            new NodeReport(
                                    status.role,
                                    status.leader,
                                    status.ready || status.fenced,
                                    status.term,
                                    status.applied,
                                    status.lag,
                                    status.isDiskFull,
                                    status.fenced));
        } catch (JsonParseException _) {
            // Something else listens there.
            return Optional.empty();
        }
    }
}
