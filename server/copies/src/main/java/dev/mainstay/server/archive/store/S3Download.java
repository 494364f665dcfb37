package dev.mainstay.server.archive.store;

import dev.mainstay.support.Backoff;
import dev.mainstay.support.Deadline;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/// Reads one object, and asks for the rest whenever the connection breaks. The stream ends only
/// where the object does, so a broken connection never looks like a file that is cut off. Belongs
/// to one thread.
final class S3Download extends InputStream {
    private static final int PARTIAL_CONTENT = 206;

    private final String url;
    private final Source source;
    private final Duration patience;
    private final GetObjectResponse first;
    private long position;

    /// Null while the connection is broken.
    private @Nullable InputStream body;

    /// Requests the object, or the bytes that an HTTP range names.
    interface Source {
        ResponseInputStream<GetObjectResponse> get(@Nullable String range) throws IOException;
    }

    /// The rest of the object belongs to another upload than its start.
    private static final class ReplacedException extends IOException {
        private static final long serialVersionUID = 1;

        ReplacedException(String url) {
            super(url + " was replaced during its download");
        }
    }

    /// @param patience for how long a read is repeated after its first failure
    S3Download(String url, Source source, Duration patience) throws IOException {
        this.url = url;
        this.source = source;
        this.patience = patience;
        var response = source.get(null);
        first = response.response();
        body = response;
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        Deadline deadline = null;
        var backoff = new Backoff(Duration.ofMillis(20), Duration.ofSeconds(2));
        while (true) {
            try {
                return readOnce(bytes, offset, length);
            } catch (NoSuchFileException | ReplacedException e) {
                throw e;
            } catch (IOException | SdkException e) {
                close();
                deadline = deadline == null ? Deadline.in(patience) : deadline;
                if (Thread.currentThread().isInterrupted() || !deadline.park(backoff.next())) {
                    throw new IOException(
                            "the download of %s breaks off after %d bytes: %s"
                                    .formatted(url, position, e.getMessage()),
                            e);
                }
            }
        }
    }

    private int readOnce(byte[] bytes, int offset, int length) throws IOException {
        var size = first.contentLength();
        if (body == null && size != null && position == size) {
            return -1;
        }
        int count = (body == null ? resume() : body).read(bytes, offset, length);
        if (count < 0 && size != null && position < size) {
            throw new EOFException("the server has closed the connection");
        }
        position += Math.max(count, 0);
        return count;
    }

    private InputStream resume() throws IOException {
        var rest = source.get("bytes=" + position + "-");
        body = rest;
        if (!Objects.equals(rest.response().eTag(), first.eTag())) {
            close();
            throw new ReplacedException(url);
        }
        // A server or a proxy may ignore the range.
        if (rest.response().sdkHttpResponse().statusCode() != PARTIAL_CONTENT) {
            rest.skipNBytes(position);
        }
        return rest;
    }

    @Override
    public void close() {
        try {
            if (body != null) {
                body.close();
            }
        } catch (IOException | SdkException _) {
            // Nothing more is wanted from this connection.
        }
        body = null;
    }
}
