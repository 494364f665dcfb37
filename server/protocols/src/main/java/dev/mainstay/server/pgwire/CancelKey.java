package dev.mainstay.server.pgwire;

import java.security.MessageDigest;
import java.security.SecureRandom;

/// The secret of a session, which a CancelRequest must name. Immutable.
public final class CancelKey {

    /// The longest key that a request may have.
    static final int BYTES_MAX = 256;

    private static final int LONG_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final byte[] bytes;

    CancelKey(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    /// @param isLong whether the key has 32 bytes, or the four of protocol 3.0
    static CancelKey random(boolean isLong) {
        var bytes = new byte[isLong ? LONG_BYTES : Integer.BYTES];
        RANDOM.nextBytes(bytes);
        return new CancelKey(bytes);
    }

    byte[] bytes() {
        return bytes.clone();
    }

    /// Compares in constant time, so that the time of a request does not give the key away.
    boolean matches(CancelKey other) {
        return MessageDigest.isEqual(bytes, other.bytes);
    }
}
