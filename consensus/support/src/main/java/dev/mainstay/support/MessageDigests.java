package dev.mainstay.support;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Makes the digests that every Java has, without a checked exception.
public final class MessageDigests {

    private MessageDigests() {}

    public static MessageDigest sha256() {
        return of("SHA-256");
    }

    public static MessageDigest of(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java has " + algorithm, e);
        }
    }

    public static byte[] digest(String algorithm, byte[] bytes) {
        return of(algorithm).digest(bytes);
    }
}
