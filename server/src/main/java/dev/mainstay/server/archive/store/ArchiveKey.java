package dev.mainstay.server.archive.store;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The secret that encrypts an archive. Each use derives a key of its own from the secret.
final class ArchiveKey {
    private static final int CHARACTERS_MIN = 32;

    private final byte[] secret;

    private ArchiveKey(byte[] secret) {
        this.secret = secret;
    }

    /// Reads a key file. White space around the key does not count.
    static ArchiveKey read(Path file) throws IOException {
        var text = Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        if (text.length() < CHARACTERS_MIN) {
            throw new IOException(
                    "the key in %s has fewer than %d characters; make one with: openssl rand -hex 32"
                            .formatted(file, CHARACTERS_MIN));
        }
        return new ArchiveKey(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Returns a number that tells keys apart and reveals nothing about them; never 0.
    long fingerprint() {
        return ByteBuffer.wrap(derive("fingerprint")).getLong() | 1;
    }

    /// Returns 32 bytes that are independent of those for any other purpose.
    byte[] derive(String purpose) {
        return Hashing.hmacSha256(secret).hashString(purpose, StandardCharsets.UTF_8).asBytes();
    }
}
