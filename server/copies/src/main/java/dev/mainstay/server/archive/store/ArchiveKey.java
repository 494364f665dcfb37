package dev.mainstay.server.archive.store;

import com.google.common.hash.Hashing;
import dev.mainstay.server.config.SecretFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// The secret that encrypts an archive. Each use derives a key of its own from the secret.
final class ArchiveKey {
    private static final int CHARACTERS_MIN = 32;

    private final byte[] secret;
    private final List<byte[]> savedForms;

    private ArchiveKey(byte[] secret, List<byte[]> savedForms) {
        this.secret = secret;
        this.savedForms = savedForms;
    }

    static ArchiveKey read(Path path) throws IOException {
        var file = SecretFile.read(path, CHARACTERS_MIN);
        return new ArchiveKey(file.secret(), file.savedForms());
    }

    /// Returns the [form][SecretFile#savedForms] of this key that has the given fingerprint, or
    /// this key if none has.
    ArchiveKey formWith(long fingerprint) {
        return fingerprint == fingerprint()
                ? this
                : savedForms.stream()
                        .map(form -> new ArchiveKey(form, List.of()))
                        .filter(key -> key.fingerprint() == fingerprint)
                        .findFirst()
                        .orElse(this);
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
