package dev.mainstay.server.archive.store;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;

/// Keeps a role's temporary credentials, and renews them well before they expire. Thread-safe.
final class RoleCredentials {
    /// A node opens its archive several times a minute, so the credentials outlive a client.
    private static final Map<RoleIssuer, RoleCredentials> BY_ISSUER = new ConcurrentHashMap<>();

    /// Bounds how long a node keeps using a role that its instance no longer has.
    private static final Duration AGE_MAX = Duration.ofMinutes(15);

    private static final Duration RETRY = Duration.ofSeconds(30);

    private final RoleIssuer issuer;
    private RoleIssuer.@Nullable Issued held;
    private Instant askedAt = Instant.MIN;
    private Duration pause = Duration.ZERO;

    private RoleCredentials(RoleIssuer issuer) {
        this.issuer = issuer;
    }

    static RoleCredentials of(RoleIssuer issuer) {
        return BY_ISSUER.computeIfAbsent(issuer, RoleCredentials::new);
    }

    /// Returns credentials that are valid at `now`. An issuer that is down does no harm until the
    /// held credentials expire.
    synchronized AwsCredentials at(Instant now) throws IOException {
        var valid = held != null && now.isBefore(held.expires()) ? held : null;
        if (valid != null && Duration.between(askedAt, now).abs().compareTo(pause) < 0) {
            return valid.credentials();
        }
        askedAt = now;
        try {
            var issued = issuer.issue();
            held = issued;
            var half = Duration.between(now, issued.expires()).dividedBy(2);
            pause = half.compareTo(AGE_MAX) < 0 ? half : AGE_MAX;
            return issued.credentials();
        } catch (IOException e) {
            if (valid == null) {
                throw e;
            }
            pause = RETRY;
            return valid.credentials();
        }
    }
}
