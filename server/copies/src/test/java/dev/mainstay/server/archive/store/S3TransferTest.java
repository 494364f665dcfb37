package dev.mainstay.server.archive.store;

import static dev.mainstay.server.archive.store.ArchiveFilesTest.random;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.mainstay.server.config.ArchiveAccess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// Transfers with a server that has one object, demands checksums as a bucket with Object Lock
/// does, and breaks off downloads.
class S3TransferTest {
    private static final byte[] OBJECT = random(80_000);

    private final HttpServer server =
            HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ObjectStore store;
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /// The number of downloads that the server will still break off in their middle.
    private final AtomicInteger cuts = new AtomicInteger();

    /// Volatile: written by the test.
    private volatile boolean ignoresRanges;

    /// Volatile: written by the test.
    private volatile String tag = "first";

    S3TransferTest() throws IOException {
        server.createContext("/", this::serve);
        server.start();
        var environment =
                Map.of(
                        "AWS_ACCESS_KEY_ID", "id",
                        "AWS_SECRET_ACCESS_KEY", "secret",
                        "AWS_ENDPOINT_URL", "http://127.0.0.1:" + server.getAddress().getPort());
        store = S3Store.open("bucket", "", ArchiveAccess.DEFAULT, environment);
    }

    @AfterEach
    void stop() {
        store.close();
        server.stop(0);
    }

    private void serve(HttpExchange call) throws IOException {
        try (call) {
            var body = call.getRequestBody().readAllBytes();
            call.getResponseHeaders().add("ETag", tag);
            switch (call.getRequestMethod()) {
                case "GET" -> download(call);
                case "PUT" -> {
                    requests.add(String.valueOf(call.getRequestURI().getQuery()));
                    var md5 = md5(body);
                    boolean isRight = md5.equals(call.getRequestHeaders().getFirst("Content-MD5"));
                    call.sendResponseHeaders(isRight ? 200 : 400, -1);
                }
                default -> {
                    var answer = "<R><UploadId>1</UploadId></R>".getBytes(StandardCharsets.UTF_8);
                    call.sendResponseHeaders(200, answer.length);
                    call.getResponseBody().write(answer);
                }
            }
        }
    }

    private void download(HttpExchange call) throws IOException {
        var range = call.getRequestHeaders().getFirst("Range");
        requests.add(String.valueOf(range));
        boolean isWhole = range == null || ignoresRanges;
        int from = isWhole ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
        int length = OBJECT.length - from;
        call.sendResponseHeaders(isWhole ? 200 : 206, length);
        var out = call.getResponseBody();
        out.write(OBJECT, from, cuts.getAndDecrement() > 0 ? length / 2 : length);
        out.flush();
    }

    private void assertDownloadsWhole() throws IOException {
        try (var in = store.get("t/f")) {
            assertThat(Arrays.mismatch(in.readAllBytes(), OBJECT)).isEqualTo(-1);
        }
    }

    @Test
    void everyUpload_andEveryPart_carriesItsChecksum() throws IOException {
        store.put("t/small", out -> out.write(OBJECT));
        store.put("t/large", out -> out.write(new byte[S3Upload.PART_BYTES + 1]));

        assertThat(requests).hasSize(3).last().asString().contains("partNumber=2");
    }

    @Test
    void aBrokenDownload_goesOnWhereItStopped_evenIfTheServerIgnoresRanges() throws IOException {
        cuts.set(2);
        assertDownloadsWhole();
        assertThat(requests).containsExactly("null", "bytes=40000-", "bytes=60000-");

        ignoresRanges = true;
        cuts.set(2);
        assertDownloadsWhole();
    }

    @Test
    void aDownload_neverJoinsTwoVersionsOfAnObject() throws IOException {
        cuts.set(1);
        try (var in = store.get("t/f")) {
            tag = "second";

            assertThatThrownBy(in::readAllBytes)
                    .hasMessage("s3://bucket/t/f was replaced during its download");
        }
    }

    @Test
    void aDownloadThatCannotGoOn_failsWithItsCause_andDoesNotJustEnd() throws IOException {
        S3Download.Source source =
                range -> {
                    if (range != null) {
                        throw new IOException("the server answers 503");
                    }
                    return new ResponseInputStream<>(
                            GetObjectResponse.builder().contentLength(9L).build(),
                            new ByteArrayInputStream(new byte[4]));
                };
        try (var in = new S3Download("s3://b/f", source, Duration.ofMillis(50))) {
            assertThatThrownBy(in::readAllBytes)
                    .hasMessageStartingWith(
                            "the download of s3://b/f breaks off after 4 bytes: the server");
        }
    }

    private static String md5(byte[] bytes) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }
}
