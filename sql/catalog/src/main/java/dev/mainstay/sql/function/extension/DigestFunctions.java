package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.int4;
import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.memory.CheckedText;
import dev.mainstay.sql.type.Bytes;
import dev.mainstay.support.MessageDigests;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Locale;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The digests and random bytes of `pgcrypto`.
public final class DigestFunctions {

    private static final int RANDOM_MAX = 1_024;

    private DigestFunctions() {}

    public static void register(Builtins builtins) {
        builtins.two(
                        "pg_digest",
                        (_, a, b) -> Bytes.wrap(MessageDigests.digest(algorithm(text(b)), raw(a))))
                .many("pg_hmac", (_, a) -> Bytes.wrap(hmac(raw(a[0]), raw(a[1]), text(a[2]))))
                .one("pg_random_bytes", (_, a) -> random(int4(a)))
                .zero("pg_random_uuid", _ -> UUID.randomUUID());
    }

    /// Returns the bytes of a bytea, or the UTF-8 bytes of a text.
    static byte[] raw(@Nullable Object value) {
        return value instanceof Bytes bytes
                ? bytes.bytes()
                : CheckedText.encode(text(value), StandardCharsets.UTF_8);
    }

    private static String algorithm(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "md5" -> "MD5";
            case "sha1" -> "SHA-1";
            case "sha224" -> "SHA-224";
            case "sha256" -> "SHA-256";
            case "sha384" -> "SHA-384";
            case "sha512" -> "SHA-512";
            default ->
                    throw SqlErrors.invalidParameter(
                            "Cannot use \"" + name + "\": No such hash algorithm");
        };
    }

    private static byte[] hmac(byte[] bytes, byte[] key, String name) {
        var algorithm = "Hmac" + algorithm(name).replace("-", "");
        // Java rejects an empty key. A zero byte is equivalent.
        var secret = key.length == 0 ? new byte[1] : key;
        try {
            var mac = Mac.getInstance(algorithm);
            mac.init(new SecretKeySpec(secret, algorithm));
            return mac.doFinal(bytes);
        } catch (NoSuchAlgorithmException | InvalidKeyException e) {
            throw new AssertionError("every Java has " + algorithm, e);
        }
    }

    private static Bytes random(int count) {
        if (count < 1 || count > RANDOM_MAX) {
            throw new SqlException(
                    SqlState.EXTERNAL_ROUTINE_INVOCATION_EXCEPTION, "Length not in range");
        }
        var bytes = new byte[count];
        new SecureRandom().nextBytes(bytes);
        return Bytes.wrap(bytes);
    }
}
