package dev.mainstay.server.kv;

import com.google.protobuf.ByteString;
import dev.mainstay.client.proto.User;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// Issues and verifies auth tokens. A token holds the user name, an expiry time and a signature, so
/// any node can verify it. A password change invalidates the user's tokens. Thread-safe.
///
/// The cluster stores its key only after the first password, and may lose its majority in between.
/// A node then signs with a key of its own, so that an administrator can still take a backup. Only
/// that node accepts such a token, and only while authentication is not enabled.
final class AuthTokens {

    private static final long LIFE_MILLIS = Duration.ofDays(1).toMillis();
    private static final int KEY_BYTES = 32;
    private static final String MAC = "HmacSHA256";

    private final ByteString nodeKey = newKey();

    static ByteString newKey() {
        var key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
        return ByteString.copyFrom(key);
    }

    String issue(Accounts accounts, String user, long nowMillis) throws Rejection {
        var name =
                Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(user.getBytes(StandardCharsets.UTF_8));
        var payload = name + "." + Long.toHexString(nowMillis + LIFE_MILLIS);
        var key = accounts.tokenKey().isEmpty() ? nodeKey : accounts.tokenKey();
        return payload + "." + signature(key, accounts.user(user), payload);
    }

    private static String signature(ByteString key, User user, String payload) {
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(key.toByteArray(), MAC));
            mac.update(user.getPassword().asReadOnlyByteBuffer());
            var made = mac.doFinal(payload.getBytes(StandardCharsets.UTF_8));
            return Base64.getUrlEncoder().withoutPadding().encodeToString(made);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// Verifies a token and returns its user.
    String user(Accounts accounts, String token, long nowMillis) throws Rejection {
        var parts = token.split("\\.", -1);
        if (parts.length != 3) {
            throw new Rejection(EtcdError.INVALID_TOKEN);
        }
        try {
            var name = new String(Base64.getUrlDecoder().decode(parts[0]), StandardCharsets.UTF_8);
            var user = accounts.user(name);
            boolean isOurs =
                    isSigned(accounts.tokenKey(), user, parts)
                            || (!accounts.isOn() && isSigned(nodeKey, user, parts));
            if (isOurs && Long.parseLong(parts[1], 16) > nowMillis) {
                return name;
            }
        } catch (Rejection | IllegalArgumentException e) {
            // The user does not exist, or the token is malformed.
        }
        throw new Rejection(EtcdError.INVALID_TOKEN);
    }

    private static boolean isSigned(ByteString key, User user, String[] parts) {
        return !key.isEmpty()
                && MessageDigest.isEqual(
                        signature(key, user, parts[0] + "." + parts[1])
                                .getBytes(StandardCharsets.US_ASCII),
                        parts[2].getBytes(StandardCharsets.US_ASCII));
    }
}
