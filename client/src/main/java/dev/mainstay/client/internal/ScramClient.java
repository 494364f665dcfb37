package dev.mainstay.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The client's side of one SCRAM-SHA-256 login (RFC 5802), by which no password travels.
public final class ScramClient {

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final byte[] TOKEN_KEY = random(32);
    private static final Pattern SERVER_FIRST =
            Pattern.compile("r=([^,]+),s=((?:[A-Za-z0-9+/=]{4})+),i=([1-9][0-9]{0,6})");

    /// The characters that SASLprep maps to a space, and those that it removes.
    private static final String SPACES = "[\\u00a0\\u1680\\u2000-\\u200b\\u202f\\u205f\\u3000]";

    private static final String IGNORED =
            "[\\u00ad\\u034f\\u1806\\u180b-\\u180d\\u200c\\u200d\\u2060\\ufe00-\\ufe0f\\ufeff]";

    private final String password;
    private final String nonce = base64(random(18));
    private String expected = "";
    private int steps;

    public ScramClient(String password) {
        this.password = password;
    }

    /// Returns `scram_token` for a password. It reveals nothing about the password.
    public static ByteString token(String password) {
        return ByteString.copyFrom(hmac(TOKEN_KEY, password));
    }

    /// Applies the mappings of SASLprep. A node stores a password unchanged if SASLprep prohibits
    /// one of its characters, so the caller must try both forms.
    public static String normalize(String password) {
        var mapped = password.replaceAll(SPACES, " ").replaceAll(IGNORED, "");
        return mapped.isEmpty() ? password : Normalizer.normalize(mapped, Normalizer.Form.NFKC);
    }

    /// Returns the answer to the node's next message, or null after the last one.
    public @Nullable String answer(String message) throws GeneralSecurityException {
        steps++;
        if (steps == 1) {
            return "n,,n=,r=" + nonce;
        }
        if (steps == 2) {
            return prove(message);
        }
        if (!MessageDigest.isEqual(message.getBytes(UTF_8), expected.getBytes(UTF_8))) {
            throw new GeneralSecurityException("the node does not know the password");
        }
        return null;
    }

    private String prove(String serverFirst) throws GeneralSecurityException {
        var parts = SERVER_FIRST.matcher(serverFirst);
        if (!parts.matches() || !parts.group(1).startsWith(nonce)) {
            throw new GeneralSecurityException("the node has sent a malformed SCRAM message");
        }
        var salt = Base64.getDecoder().decode(parts.group(2));
        var spec =
                new PBEKeySpec(password.toCharArray(), salt, Integer.parseInt(parts.group(3)), 256);
        var salted =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(spec)
                        .getEncoded();
        var withoutProof = "c=biws,r=" + parts.group(1);
        var exchanged = "n=,r=" + nonce + "," + serverFirst + "," + withoutProof;
        var clientKey = hmac(salted, "Client Key");
        var proof = hmac(MessageDigest.getInstance("SHA-256").digest(clientKey), exchanged);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= clientKey[i];
        }
        expected = "v=" + base64(hmac(hmac(salted, "Server Key"), exchanged));
        return withoutProof + ",p=" + base64(proof);
    }

    private static byte[] hmac(byte[] key, String message) {
        try {
            var mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(message.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HMAC-SHA-256", e);
        }
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] random(int length) {
        var bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
