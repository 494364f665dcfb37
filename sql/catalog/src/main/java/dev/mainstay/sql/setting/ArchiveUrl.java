package dev.mainstay.sql.setting;

import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A parsed value of `ha.archive`: `file:///directory` or `s3://bucket/prefix`.
///
/// @param bucket null for a directory
/// @param path the absolute directory, or the prefix without slashes at its ends
public record ArchiveUrl(@Nullable String bucket, String path) {
    private static final Pattern FILE = Pattern.compile("file://(/[^?#\\p{Cntrl}]*?)/*");
    private static final Pattern S3 =
            Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,62})(?:/+([^?#@:\\p{Cntrl}]*?)/*)?");

    /// Parses a URL.
    ///
    /// @throws IllegalArgumentException with a message that omits `text`, which may hold a password
    public static ArchiveUrl parse(String text) {
        var file = FILE.matcher(text);
        if (file.matches()) {
            return new ArchiveUrl(null, file.group(1));
        }
        var s3 = S3.matcher(text);
        if (s3.matches()) {
            return new ArchiveUrl(s3.group(1), Objects.requireNonNullElse(s3.group(2), ""));
        }
        throw new IllegalArgumentException(
                text.contains("@") || text.contains("?")
                        ? "an archive's URL must not contain credentials or options: they are"
                                + " settings of each node"
                        : "an archive's URL is file:///directory or s3://bucket/prefix");
    }

    @Override
    public String toString() {
        return bucket == null
                ? "file://" + path
                : "s3://" + bucket + (path.isEmpty() ? "" : "/" + path);
    }
}
