package dev.mainstay.server.archive.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// Protects the chunks of one file: with AES-256-GCM if there is a key, else with a CRC-32C.
///
/// The protection covers the file's name, the chunk's number and whether the chunk is the last. So
/// a reader notices a file that was renamed, reordered or cut off. Each file has a random salt and
/// therefore a key of its own, which makes the chunk's number a safe nonce. Belongs to one thread.
final class ChunkCipher {
    static final int SALT_BYTES = 16;
    static final int TAG_BYTES_MAX = 16;

    private final byte[] name;
    private final @Nullable SecretKeySpec fileKey;
    private long chunks;

    ChunkCipher(@Nullable ArchiveKey key, byte[] salt, String name) {
        this.name = name.getBytes(StandardCharsets.UTF_8);
        fileKey =
                key == null
                        ? null
                        : new SecretKeySpec(
                                key.derive("file " + HexFormat.of().formatHex(salt)), "AES");
    }

    /// Returns the stored form of the next chunk.
    byte[] seal(byte[] bytes, int length, boolean isLast) {
        var nonce = nextNonce(isLast);
        if (fileKey == null) {
            return ByteBuffer.allocate(length + Integer.BYTES)
                    .put(bytes, 0, length)
                    .putInt(checksum(nonce, bytes, length))
                    .array();
        }
        try {
            return cipher(Cipher.ENCRYPT_MODE, fileKey, nonce).doFinal(bytes, 0, length);
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java has AES-GCM", e);
        }
    }

    /// Returns the content of the next chunk, or null if `stored` is not what was sealed.
    byte @Nullable [] open(byte[] stored, boolean isLast) {
        var nonce = nextNonce(isLast);
        if (fileKey == null) {
            int length = stored.length - Integer.BYTES;
            return length >= 0
                            && ByteBuffer.wrap(stored).getInt(length)
                                    == checksum(nonce, stored, length)
                    ? Arrays.copyOf(stored, length)
                    : null;
        }
        try {
            return stored.length < TAG_BYTES_MAX
                    ? null
                    : cipher(Cipher.DECRYPT_MODE, fileKey, nonce).doFinal(stored);
        } catch (AEADBadTagException _) {
            return null;
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java has AES-GCM", e);
        }
    }

    private byte[] nextNonce(boolean isLast) {
        return ByteBuffer.allocate(12).putLong(chunks++).putInt(isLast ? 1 : 0).array();
    }

    private Cipher cipher(int mode, SecretKeySpec key, byte[] nonce)
            throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(8 * TAG_BYTES_MAX, nonce));
        cipher.updateAAD(name);
        return cipher;
    }

    private int checksum(byte[] nonce, byte[] bytes, int length) {
        var sum = new CRC32C();
        sum.update(name);
        sum.update(nonce);
        sum.update(bytes, 0, length);
        return (int) sum.getValue();
    }
}
