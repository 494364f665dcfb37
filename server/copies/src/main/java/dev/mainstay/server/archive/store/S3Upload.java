package dev.mainstay.server.archive.store;

import dev.mainstay.support.BlockOutputStream;
import java.io.ByteArrayInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/// Uploads one object: in one request if it is small, else in parts. Holds one part in memory.
/// Closing an upload that is not finished aborts it. Throws the SDK's unchecked exceptions.
///
/// Each request carries `Content-MD5`. A bucket with Object Lock demands a checksum, and MD5 is the
/// only one that every server knows.
final class S3Upload extends BlockOutputStream {
    /// S3 takes 10,000 parts, so an object may have 80 GB.
    static final int PART_BYTES = 8 << 20;

    private final S3Client client;
    private final String bucket;
    private final String key;
    private final List<CompletedPart> parts = new ArrayList<>();
    private byte[] part = new byte[4 << 10];
    private int size;

    /// The id of the multipart upload that is under way, if any.
    private @Nullable String uploadId;

    S3Upload(S3Client client, String bucket, String key) {
        this.client = client;
        this.bucket = bucket;
        this.key = key;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length; ) {
            if (size == PART_BYTES) {
                uploadPart();
            } else if (size == part.length) {
                part = Arrays.copyOf(part, 2 * size);
            }
            int count = Math.min(length - done, part.length - size);
            System.arraycopy(bytes, offset + done, part, size, count);
            size += count;
            done += count;
        }
    }

    /// Makes the object visible.
    void finish() {
        if (uploadId == null) {
            client.putObject(put -> put.bucket(bucket).key(key).contentMD5(md5()), body());
            return;
        }
        uploadPart();
        client.completeMultipartUpload(complete ->
                complete.bucket(bucket)
                        .key(key)
                        .uploadId(uploadId)
                        .multipartUpload(upload -> upload.parts(parts)));
        uploadId = null;
    }

    private void uploadPart() {
        if (uploadId == null) {
            uploadId =
                    client.createMultipartUpload(create -> create.bucket(bucket).key(key))
                            .uploadId();
        }
        int number = parts.size() + 1;
        var response =
                client.uploadPart(
                        upload ->
                                upload.bucket(bucket)
                                        .key(key)
                                        .uploadId(uploadId)
                                        .partNumber(number)
                                        .contentMD5(md5()),
                        body());
        parts.add(CompletedPart.builder().partNumber(number).eTag(response.eTag()).build());
        size = 0;
    }

    private String md5() {
        try {
            var digest = MessageDigest.getInstance("MD5");
            digest.update(part, 0, size);
            return Base64.getEncoder().encodeToString(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has MD5", e);
        }
    }

    private RequestBody body() {
        return RequestBody.fromContentProvider(
                () -> new ByteArrayInputStream(part, 0, size), size, "application/octet-stream");
    }

    @Override
    public void close() {
        try {
            if (uploadId != null) {
                client.abortMultipartUpload(
                        abort -> abort.bucket(bucket).key(key).uploadId(uploadId));
            }
        } catch (SdkException _) {
            // The caller reports why the upload failed, and pruning aborts the upload later.
        }
    }
}
