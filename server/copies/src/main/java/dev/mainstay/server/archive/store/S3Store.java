package dev.mainstay.server.archive.store;

import dev.mainstay.server.config.ArchiveAccess;
import dev.mainstay.support.MessageDigests;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// An [ObjectStore] below a prefix of an S3 bucket.
final class S3Store implements ObjectStore {
    private static final Duration RESUME_PATIENCE = Duration.ofSeconds(30);

    private final S3Client client;
    private final String bucket;

    /// Empty, or ends with a slash.
    private final String prefix;

    private interface Request<T> {
        T send() throws IOException;
    }

    private S3Store(S3Client client, String bucket, String prefix) {
        this.client = client;
        this.bucket = bucket;
        this.prefix = prefix.isEmpty() ? "" : prefix + "/";
    }

    static ObjectStore open(
            String bucket, String prefix, ArchiveAccess access, Map<String, String> environment)
            throws IOException {
        return new S3Store(S3Connection.open(access, environment), bucket, prefix);
    }

    @Override
    public void put(String name, ArchiveFiles.Content content) throws IOException {
        var _ =
                send(
                        name,
                        () -> {
                            try (var upload = new S3Upload(client, bucket, prefix + name)) {
                                content.writeTo(upload);
                                upload.finish();
                                return name;
                            }
                        });
    }

    /// A server that lacks conditional writes gets a plain one.
    @Override
    public void putIfAbsent(String name, byte[] content) throws IOException {
        var request =
                PutObjectRequest.builder()
                        .bucket(bucket)
                        .key(prefix + name)
                        .contentMD5(
                                Base64.getEncoder()
                                        .encodeToString(MessageDigests.digest("MD5", content)))
                        .ifNoneMatch("*")
                        .build();
        var _ =
                send(
                        name,
                        () -> {
                            try {
                                client.putObject(request, RequestBody.fromBytes(content));
                            } catch (S3Exception e) {
                                switch (e.statusCode()) {
                                    case HttpURLConnection.HTTP_PRECON_FAILED,
                                            HttpURLConnection.HTTP_CONFLICT -> {}
                                    case HttpURLConnection.HTTP_NOT_IMPLEMENTED ->
                                            put(name, out -> out.write(content));
                                    default -> throw e;
                                }
                            }
                            return name;
                        });
    }

    @Override
    public InputStream get(String name) throws IOException {
        var get = GetObjectRequest.builder().bucket(bucket).key(prefix + name);
        return new S3Download(
                url(name),
                range -> send(name, () -> client.getObject(get.range(range).build())),
                RESUME_PATIENCE);
    }

    @Override
    public Map<String, Long> list(String folder, String after) throws IOException {
        var start = prefix + folder + "/";
        return send(
                folder,
                () -> {
                    var sizes = new TreeMap<String, Long>();
                    client.listObjectsV2Paginator(list ->
                                    list.bucket(bucket)
                                            .prefix(start)
                                            .startAfter(after.isEmpty() ? null : start + after))
                            .contents()
                            .forEach(object ->
                                    sizes.put(
                                            object.key().substring(start.length()), object.size()));
                    return sizes;
                });
    }

    @Override
    public List<String> folders() throws IOException {
        return send(
                "",
                () ->
                        client
                                .listObjectsV2Paginator(
                                        list -> list.bucket(bucket).prefix(prefix).delimiter("/"))
                                .commonPrefixes()
                                .stream()
                                .map(folder ->
                                        folder.prefix().substring(prefix.length()).replace("/", ""))
                                .toList());
    }

    @Override
    public void delete(String name) throws IOException {
        var _ =
                send(
                        name,
                        () ->
                                client.deleteObject(
                                        delete -> delete.bucket(bucket).key(prefix + name)));
    }

    @Override
    public void deleteUnfinished(String folder) throws IOException {
        var limit = Instant.now().minus(Duration.ofDays(1));
        var start = prefix + folder + "/";
        try {
            for (var upload :
                    client.listMultipartUploads(list -> list.bucket(bucket).prefix(start))
                            .uploads()) {
                if (upload.key().startsWith(start) && upload.initiated().isBefore(limit)) {
                    client.abortMultipartUpload(abort ->
                            abort.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
                }
            }
        } catch (SdkException _) {
            // Not every server and policy allows these requests, and a lifecycle rule does the
            // same.
        }
    }

    private String url(String name) {
        return "s3://" + bucket + "/" + prefix + name;
    }

    /// Translates the SDK's exceptions. A server's own message is left out, because it may quote
    /// the access key.
    private <T> T send(String name, Request<T> request) throws IOException {
        var url = url(name);
        try {
            return request.send();
        } catch (NoSuchKeyException _) {
            throw new NoSuchFileException(url);
        } catch (S3Exception e) {
            var code = e.awsErrorDetails() == null ? null : e.awsErrorDetails().errorCode();
            throw new IOException(
                    "%s: the server answers %d %s"
                            .formatted(url, e.statusCode(), Objects.toString(code, ""))
                            .strip());
        } catch (SdkException e) {
            throw new IOException(url + ": " + e.getMessage(), e);
        } catch (S3Connection.NoCredentialsException e) {
            throw e.getCause();
        } catch (UncheckedIOException e) {
            throw new IOException(
                    url + ": " + Objects.requireNonNull(e.getCause()).getMessage(), e);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
