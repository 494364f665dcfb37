package dev.mainstay.server.security;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A secret in the node's data directory. A local command that can read it has full access to the
/// node. Each start of the node creates a new one.
public final class OperatorKey {

    /// The request header that carries the key, in gRPC and HTTP.
    public static final String HEADER = "mainstay-operator";

    public static final String FILE = "operator.key";

    /// The key as a password file of libpq, for this node's SQL port on loopback.
    private static final String PASSWORD_FILE = "operator.pgpass";

    private static final int BYTES = 32;

    private final byte[] key;

    private OperatorKey(String key) {
        this.key = key.getBytes(StandardCharsets.US_ASCII);
    }

    public static OperatorKey create(Path directory, int sqlPort) throws IOException {
        var random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        var key = HexFormat.of().formatHex(random);
        PrivateFiles.replace(directory.resolve(FILE), key);
        PrivateFiles.replace(
                directory.resolve(PASSWORD_FILE),
                "127.0.0.1:%1$d:*:*:%2$s\nlocalhost:%1$d:*:*:%2$s\n".formatted(sqlPort, key));
        return new OperatorKey(key);
    }

    /// Reads the key; empty if the caller may not, or the node has never run.
    public static Optional<String> read(Path directory) {
        try {
            return Optional.of(Files.readString(directory.resolve(FILE)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    String text() {
        return new String(key, StandardCharsets.US_ASCII);
    }

    public boolean matches(@Nullable String candidate) {
        return candidate != null
                && MessageDigest.isEqual(candidate.getBytes(StandardCharsets.UTF_8), key);
    }
}
