package dev.mainstay.server.node.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import dev.mainstay.server.config.NodeConfig;
import dev.mainstay.server.node.InProcessNode;
import dev.mainstay.server.security.Tls;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// One kind of caller, which sends empty requests to a node's routes and says whether they got past
/// the access control. Some admitted calls never answer, so silence counts as admission: after a
/// short wait where admission is expected, and after a long one elsewhere.
final class RouteCaller implements AutoCloseable {

    private static final Pattern REFUSAL =
            Pattern.compile(
                    "permission denied|user name is empty|invalid auth token|only for members");
    private static final Pattern LENGTH = Pattern.compile("content-length: (\\d+)");

    /// The name for UserAdd, whose error for an empty name is that of an anonymous caller.
    private static final String TAKEN_NAME = "postgres";

    private final NodeConfig config;
    private final Map<String, String> headers;
    private final boolean hasCertificate;
    private final SSLContext tls;
    private final ManagedChannel connection;
    private final Map<Integer, Connection> open = new HashMap<>();

    private record Connection(Socket socket, InputStream in) {}

    /// @param keys null for a caller that has no certificate, and uses plain text on the gRPC port
    RouteCaller(InProcessNode node, @Nullable KeyManager keys, Map<String, String> headers)
            throws IOException, GeneralSecurityException {
        this.headers = headers;
        config = node.config();
        hasCertificate = keys != null;
        var authority = config.security().memberCa();
        var trust = authority == null ? null : Tls.trustIn(authority);
        tls = SSLContext.getInstance("TLS");
        tls.init(
                hasCertificate ? new KeyManager[] {keys} : null,
                trust == null ? null : new TrustManager[] {trust},
                null);
        var credentials =
                hasCertificate
                        ? TlsChannelCredentials.newBuilder()
                                .keyManager(keys)
                                .trustManager(trust)
                                .build()
                        : InsecureChannelCredentials.create();
        connection = Grpc.newChannelBuilder(node.address(), credentials).build();
    }

    /// Returns whether this caller's headers are HTTP's alone, so that it makes no gRPC calls.
    boolean isBrowser() {
        return headers.keySet().stream().anyMatch(name -> name.matches("Host|Origin|Sec-.*|X-.*"));
    }

    Channel channel() {
        var metadata = new Metadata();
        headers.forEach((name, value) ->
                metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        return ClientInterceptors.intercept(
                connection, MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private static int patienceMillis(boolean isExpected) {
        return isExpected ? 100 : 60_000;
    }

    boolean call(String name, boolean isExpected) throws Exception {
        var marshaller = ProtoUtils.marshaller(BytesValue.getDefaultInstance());
        var method =
                MethodDescriptor.newBuilder(marshaller, marshaller)
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(name)
                        .build();
        var answer = new CompletableFuture<String>();
        var call = channel().newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(BytesValue message) {
                        // A watch is refused by a message.
                        answer.complete(message.toByteString().toString(ISO_8859_1));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(String.valueOf(status.getDescription()));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(
                BytesValue.of(
                        ByteString.copyFromUtf8(name.endsWith("/UserAdd") ? TAKEN_NAME : "")));
        call.halfClose();
        var text =
                answer.completeOnTimeout("", patienceMillis(isExpected), TimeUnit.MILLISECONDS)
                        .get();
        call.cancel("enough is known", null);
        return !REFUSAL.matcher(text).find();
    }

    boolean post(String path, boolean isExpected) throws IOException {
        var answer = send(config.listen().grpcPort(), hasCertificate, "POST", path, isExpected);
        return !REFUSAL.matcher(answer).find();
    }

    boolean get(String page, boolean isOnHttpPort) throws IOException {
        var path = page.equals("/console/api/") ? page + "node" : page;
        var answer =
                isOnHttpPort
                        ? send(
                                config.listen().httpPort(),
                                config.security().isHttpEncrypted(),
                                "GET",
                                path,
                                false)
                        : send(config.listen().grpcPort(), hasCertificate, "GET", path, false);
        return !answer.matches("(?s)http/1.1 40[13].*");
    }

    /// Returns the head of the response in lower case, with its body or the first part of a stream.
    private String send(int port, boolean isEncrypted, String verb, String path, boolean isExpected)
            throws IOException {
        var link = open.remove(port);
        if (link == null) {
            var socket =
                    isEncrypted
                            ? tls.getSocketFactory()
                                    .createSocket(InetAddress.getLoopbackAddress(), port)
                            : new Socket(InetAddress.getLoopbackAddress(), port);
            socket.setTcpNoDelay(true);
            link = new Connection(socket, new BufferedInputStream(socket.getInputStream()));
        }
        var all = new HashMap<>(headers);
        all.putIfAbsent("Host", "127.0.0.1:" + port);
        var fields = path.endsWith("/user/add") ? "{\"name\":\"" + TAKEN_NAME + "\"}" : "{}";
        var body = verb.equals("POST") ? fields : "";
        var request =
                new StringBuilder(
                        "%s %s HTTP/1.1\r\nContent-Length: %d\r\n"
                                .formatted(verb, path, body.length()));
        all.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
        link.socket.getOutputStream().write((request + "\r\n" + body).getBytes(ISO_8859_1));
        link.socket.setSoTimeout(patienceMillis(isExpected));
        try {
            var head = readUntil(link.in, "\r\n\r\n").toLowerCase(Locale.ROOT);
            var length = LENGTH.matcher(head);
            if (length.find()) {
                var text =
                        new String(
                                link.in.readNBytes(Integer.parseInt(length.group(1))), ISO_8859_1);
                open.put(port, link);
                return head + text;
            }
            return head.contains("chunked")
                    ? head + readUntil(link.in, "\r\n") + readUntil(link.in, "\r\n")
                    : head;
        } catch (SocketTimeoutException _) {
            return "";
        } finally {
            if (!open.containsKey(port)) {
                link.socket.close();
            }
        }
    }

    private static String readUntil(InputStream in, String end) throws IOException {
        var text = new StringBuilder();
        while (text.indexOf(end, Math.max(0, text.length() - end.length())) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the node hung up after: " + text);
            }
            text.append((char) next);
        }
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        connection.shutdownNow();
        for (var link : open.values()) {
            link.socket.close();
        }
    }
}
