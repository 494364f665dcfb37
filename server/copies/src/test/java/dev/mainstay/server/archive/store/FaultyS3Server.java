package dev.mainstay.server.archive.store;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;

/// An S3 server on a loopback port that keeps its one bucket in a folder, and fails at random
/// requests. It knows what an archive of small files needs, and checks no credentials. Thread-safe.
public final class FaultyS3Server implements AutoCloseable {

    public static final String URL = "s3://bucket";

    /// Pages are short, so that a listing can fail in its middle.
    private static final int PAGE_KEYS = 12;

    /// More failures in a row than the SDK makes attempts.
    private static final int BURST = 4;

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Path bucket;
    private final Random random;
    private double faultRate;
    private int burstLeft;
    private int faults;

    private enum Fault {
        NONE,
        UNAVAILABLE,
        DENIED,
        /// The request takes effect, and its client hears of a failure.
        ANSWER_LOST,
        BROKEN_BODY
    }

    public FaultyS3Server(Path bucket, long seed) throws IOException {
        this.bucket = Files.createDirectories(bucket);
        random = new Random(seed);
        server.createContext("/bucket", this::serve);
        server.start();
    }

    public String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /// Sets the share of the requests that fail from now on.
    public synchronized void setFaultRate(double rate) {
        faultRate = rate;
        burstLeft = 0;
    }

    /// Returns how many requests have failed so far.
    public synchronized int faults() {
        return faults;
    }

    private Fault nextFault() {
        if (burstLeft > 0) {
            burstLeft--;
            return Fault.UNAVAILABLE;
        }
        if (faultRate == 0 || random.nextDouble() >= faultRate) {
            return Fault.NONE;
        }
        faults++;
        var fault = Fault.values()[random.nextInt(1, Fault.values().length)];
        burstLeft = fault == Fault.UNAVAILABLE && random.nextBoolean() ? BURST : 0;
        return fault;
    }

    private record Answer(int status, byte[] body) {

        static Answer of(int status, String xml) {
            return new Answer(status, xml.getBytes(StandardCharsets.UTF_8));
        }

        static Answer error(int status, String code) {
            return of(status, "<Error><Code>" + code + "</Code></Error>");
        }
    }

    private synchronized void serve(HttpExchange call) throws IOException {
        try (call) {
            var upload = call.getRequestBody().readAllBytes();
            var fault = nextFault();
            var answer =
                    switch (fault) {
                        case NONE, BROKEN_BODY -> execute(call, upload);
                        case UNAVAILABLE -> Answer.error(503, "ServiceUnavailable");
                        case DENIED -> Answer.error(403, "AccessDenied");
                        case ANSWER_LOST -> {
                            var _ = execute(call, upload);
                            yield Answer.error(409, "OperationAborted");
                        }
                    };
            int length = answer.body.length;
            call.sendResponseHeaders(answer.status, length == 0 ? -1 : length);
            if (length > 0) {
                var out = call.getResponseBody();
                boolean isBroken = fault == Fault.BROKEN_BODY;
                out.write(answer.body, 0, isBroken ? random.nextInt(length) : length);
                out.flush();
            }
        }
    }

    private Answer execute(HttpExchange call, byte[] upload) throws IOException {
        var key = call.getRequestURI().getPath().replaceFirst("/bucket/?", "");
        var file = bucket.resolve(key);
        return switch (call.getRequestMethod()) {
            case "PUT" -> {
                if (call.getRequestHeaders().containsKey("If-None-Match") && Files.exists(file)) {
                    yield Answer.error(412, "PreconditionFailed");
                }
                Files.createDirectories(Objects.requireNonNull(file.getParent()));
                Files.write(file, upload);
                yield Answer.of(200, "");
            }
            case "DELETE" -> {
                Files.deleteIfExists(file);
                yield Answer.of(204, "");
            }
            default -> key.isEmpty() ? list(query(call)) : download(call, file);
        };
    }

    private static Answer download(HttpExchange call, Path file) throws IOException {
        if (!Files.exists(file)) {
            return Answer.error(404, "NoSuchKey");
        }
        var bytes = Files.readAllBytes(file);
        call.getResponseHeaders().add("ETag", "tag" + Arrays.hashCode(bytes));
        var range = call.getRequestHeaders().getFirst("Range");
        int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
        return new Answer(range == null ? 200 : 206, Arrays.copyOfRange(bytes, from, bytes.length));
    }

    private static Map<String, String> query(HttpExchange call) {
        var values = new HashMap<String, String>();
        for (var pair : call.getRequestURI().getRawQuery().split("&", -1)) {
            var parts = (pair + "=").split("=", -1);
            values.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
        }
        return values;
    }

    private Answer list(Map<String, String> query) throws IOException {
        if (query.containsKey("uploads")) {
            return Answer.of(200, "<ListMultipartUploadsResult/>");
        }
        boolean isOfFolders = query.containsKey("delimiter");
        var after = query.getOrDefault("continuation-token", query.getOrDefault("start-after", ""));
        var keys =
                keys(query.getOrDefault("prefix", "")).stream()
                        .map(key -> isOfFolders ? key.substring(0, key.indexOf('/') + 1) : key)
                        .filter(key -> key.compareTo(after) > 0)
                        .distinct()
                        .toList();
        var xml = new StringBuilder("<ListBucketResult>");
        for (var key : keys.subList(0, Math.min(keys.size(), PAGE_KEYS))) {
            xml.append(
                    isOfFolders
                            ? "<CommonPrefixes><Prefix>%s</Prefix></CommonPrefixes>".formatted(key)
                            : "<Contents><Key>%s</Key><Size>%d</Size></Contents>"
                                    .formatted(key, Files.size(bucket.resolve(key))));
        }
        if (keys.size() > PAGE_KEYS) {
            xml.append("<IsTruncated>true</IsTruncated><NextContinuationToken>")
                    .append(keys.get(PAGE_KEYS - 1))
                    .append("</NextContinuationToken>");
        }
        return Answer.of(200, xml + "</ListBucketResult>");
    }

    private List<String> keys(String folder) throws IOException {
        if (!Files.exists(bucket.resolve(folder))) {
            return List.of();
        }
        try (var files = Files.walk(bucket.resolve(folder))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> bucket.relativize(file).toString())
                    .sorted()
                    .toList();
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
