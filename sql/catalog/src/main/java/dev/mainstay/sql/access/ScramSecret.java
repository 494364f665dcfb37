package dev.mainstay.sql.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The SCRAM-SHA-256 verifier of a password (RFC 5802 and 7677), as PostgreSQL stores it in
/// `pg_authid.rolpassword`. It is enough to check a client's proof, but not to compute one. SQL
/// roles and the users of the etcd API both store their passwords in this form.
public record ScramSecret(int iterations, byte[] salt, byte[] storedKey, byte[] serverKey) {

    /// The beginning of a verifier's text.
    public static final String PREFIX = "SCRAM-SHA-256$";

    private static final int KEY_BYTES = 32;
    private static final int SALT_BYTES = 16;
    private static final int ITERATIONS = 4096;
    private static final SecureRandom RANDOM = new SecureRandom();

    /// Computes the verifier of a password, with a random salt.
    public static ScramSecret of(String password) {
        return of(password, ITERATIONS);
    }

    public static ScramSecret of(String password, int iterations) {
        var salt = new byte[SALT_BYTES];
        RANDOM.nextBytes(salt);
        return derive(SaslPrep.normalize(password), salt, iterations);
    }

    /// Returns a verifier that no password matches. Its salt is the beginning of the 32-byte seed.
    public static ScramSecret mock(byte[] seed) {
        return new ScramSecret(ITERATIONS, Arrays.copyOf(seed, SALT_BYTES), seed, seed);
    }

    /// Computes the verifier of a password that needs no SASLprep.
    public static ScramSecret derive(String password, byte[] salt, int iterations) {
        try {
            var spec = new PBEKeySpec(password.toCharArray(), salt, iterations, 8 * KEY_BYTES);
            var salted =
                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                            .generateSecret(spec)
                            .getEncoded();
            var storedKey = sha256(hmac(salted, "Client Key"));
            return new ScramSecret(iterations, salt, storedKey, hmac(salted, "Server Key"));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Checks a password that a client sent in clear text. Takes milliseconds.
    ///
    /// A stored verifier may have been computed without SASLprep, so the password is also tried as
    /// it was typed.
    public boolean matches(String password) {
        if (password.isEmpty()) {
            return false;
        }
        var normalized = SaslPrep.normalize(password);
        return isDerivedFrom(normalized)
                || (!normalized.equals(password) && isDerivedFrom(password));
    }

    private boolean isDerivedFrom(String password) {
        return MessageDigest.isEqual(derive(password, salt, iterations).storedKey, storedKey);
    }

    /// Checks a client's proof for RFC 5802's AuthMessage, the messages exchanged so far.
    public boolean acceptsProof(byte[] proof, String authMessage) {
        if (proof.length != storedKey.length) {
            return false;
        }
        var clientKey = hmac(storedKey, authMessage);
        for (int i = 0; i < clientKey.length; i++) {
            clientKey[i] ^= proof[i];
        }
        return MessageDigest.isEqual(sha256(clientKey), storedKey);
    }

    /// Returns the signature that proves to the client that the server has the verifier.
    public byte[] serverSignature(String authMessage) {
        return hmac(serverKey, authMessage);
    }

    /// Computes HMAC-SHA-256 over the UTF-8 form of a message.
    public static byte[] hmac(byte[] key, String message) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(message.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] sha256(byte[] message) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Returns the stored form, which [#parse] reads.
    public String text() {
        var base64 = Base64.getEncoder();
        return PREFIX
                + iterations
                + ":"
                + base64.encodeToString(salt)
                + "$"
                + base64.encodeToString(storedKey)
                + ":"
                + base64.encodeToString(serverKey);
    }

    /// Reads `SCRAM-SHA-256$<iterations>:<salt>$<stored key>:<server key>`; null for anything else.
    public static @Nullable ScramSecret parse(String stored) {
        if (!stored.startsWith(PREFIX)) {
            return null;
        }
        var parts = stored.substring(PREFIX.length()).split("[:$]", -1);
        if (parts.length != 4) {
            return null;
        }
        try {
            var decoder = Base64.getDecoder();
            var secret =
                    new ScramSecret(
                            Integer.parseInt(parts[0]),
                            decoder.decode(parts[1]),
                            decoder.decode(parts[2]),
                            decoder.decode(parts[3]));
            return secret.storedKey.length == KEY_BYTES && secret.serverKey.length == KEY_BYTES
                    ? secret
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
