package dev.mainstay.server.backup;

import dev.mainstay.support.MessageDigests;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The format of a backup: a [BackupHeader], the bytes of its files, then the SHA-256 of both.
public final class BackupFile {

    private static final int CHECKSUM_BYTES = 32;
    private static final int BUFFER_BYTES = 1 << 18;

    private BackupFile() {}

    /// Returns how many bytes [#write] produces.
    static long length(BackupHeader header) {
        return header.encode().length + header.bytes() + CHECKSUM_BYTES;
    }

    /// Writes the files of `image` as one backup.
    static void write(BackupHeader header, Path image, OutputStream out) throws IOException {
        var checked = new DigestOutputStream(out, MessageDigests.sha256());
        checked.write(header.encode());
        for (var part : header.parts()) {
            long copied = Files.copy(image.resolve(part.name()), checked);
            if (copied != part.bytes()) {
                throw new IOException("the file " + part.name() + " has changed its size");
            }
        }
        out.write(checked.getMessageDigest().digest());
    }

    /// Reads all of `file`, and fails if it is damaged.
    public static BackupHeader check(Path file) throws IOException {
        return read(file, null);
    }

    /// Like [#check], and also extracts the files into the directory `into` and syncs them.
    static BackupHeader unpack(Path file, Path into) throws IOException {
        return read(file, into);
    }

    private static BackupHeader read(Path file, @Nullable Path into) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("there is no backup " + file);
        }
        try (var raw = Files.newInputStream(file)) {
            long expected = length(header(file, new BufferedInputStream(raw, BUFFER_BYTES)));
            long found = Files.size(file);
            if (found != expected) {
                throw new IOException(
                        "the backup %s is damaged: it has %d bytes, and should have %d"
                                .formatted(file, found, expected));
            }
        }
        try (var raw = Files.newInputStream(file)) {
            return read(file, raw, into);
        }
    }

    /// Reads a backup from `source`, which is embedded in `file`.
    static BackupHeader read(Path file, InputStream source, @Nullable Path into)
            throws IOException {
        var raw = new BufferedInputStream(source, BUFFER_BYTES);
        var in = new DigestInputStream(raw, MessageDigests.sha256());
        var header = header(file, in);
        for (var part : header.parts()) {
            copy(in, part.bytes(), into == null ? null : into.resolve(part.name()));
        }
        var computed = in.getMessageDigest().digest();
        if (!Arrays.equals(raw.readNBytes(CHECKSUM_BYTES), computed)) {
            throw new IOException(
                    "the backup %s is damaged: its checksum does not match".formatted(file));
        }
        return header;
    }

    static BackupHeader header(Path file, InputStream in) throws IOException {
        try {
            return BackupHeader.read(in);
        } catch (IllegalArgumentException e) {
            throw new IOException(
                    "%s is not a backup, or is damaged: %s".formatted(file, e.getMessage()), e);
        }
    }

    private static void copy(InputStream in, long bytes, @Nullable Path target) throws IOException {
        try (var out =
                target == null ? OutputStream.nullOutputStream() : Files.newOutputStream(target)) {
            var buffer = new byte[BUFFER_BYTES];
            long left = bytes;
            while (left > 0) {
                int count = in.read(buffer, 0, (int) Math.min(left, buffer.length));
                if (count < 0) {
                    throw new EOFException("the backup was cut off while it was read");
                }
                out.write(buffer, 0, count);
                left -= count;
            }
        }
        if (target != null) {
            try (var channel = FileChannel.open(target, StandardOpenOption.WRITE)) {
                channel.force(true);
            }
        }
    }
}
