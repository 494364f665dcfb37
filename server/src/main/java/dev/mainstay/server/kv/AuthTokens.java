package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Issues and verifies auth tokens. A token holds the user name, an expiry time and a signature, so
/// any node can verify it. A password change invalidates the user's tokens.
final class AuthTokens {

    private static final long LIFE_MILLIS = Duration.ofDays(1).toMillis();
    private static final int KEY_BYTES = 32;
    private static final String MAC = "HmacSHA256";

    private AuthTokens() {}

    static ByteString newKey() {
        var key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return ByteString.copyFrom(key);
    }

    static String issue(Accounts accounts, String user, long nowMillis) throws Rejection {
        var name =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(user.getBytes(StandardCharsets.UTF_8));
        var payload = name + "." + Long.toHexString(nowMillis + LIFE_MILLIS);
        return payload + "." + signature(accounts, user, payload);
    }

    private static String signature(Accounts accounts, String user, String payload)
            throws Rejection {
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(accounts.tokenKey().toByteArray(), MAC));
            mac.update(accounts.user(user).getPassword().asReadOnlyByteBuffer());
            var made = mac.doFinal(payload.getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(made);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Verifies a token and returns its user.
    static String user(Accounts accounts, String token, long nowMillis) throws Rejection {
        var parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw new Rejection(EtcdError.INVALID_TOKEN);
        }
        try {
            var name = new String(Base64.getUrlDecoder().decode(parts[0]), StandardCharsets.UTF_8);
            var expected = signature(accounts, name, parts[0] + "." + parts[1]);
            boolean isOurs =
                    MessageDigest.isEqual(
                            expected.getBytes(StandardCharsets.US_ASCII),
                            parts[2].getBytes(StandardCharsets.US_ASCII));
            if (isOurs && Long.parseLong(parts[1], 16) > nowMillis) {
                return name;
            }
        } catch (Rejection | IllegalArgumentException e) {
            // The user does not exist, or the token is malformed.
        }
        throw new Rejection(EtcdError.INVALID_TOKEN);
    }
}
