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

/// By what a command on this machine proves that it may do everything here: it can read the node's
/// data directory. Made anew by each start of the node.
public final class OperatorKey {

    /// Of a request, in gRPC as in HTTP.
    public static final String HEADER = "mainstay-operator";

    private static final String FILE = "operator.key";
    private static final int BYTES = 32;

    private final byte[] key;

    private OperatorKey(String key) {
        this.key = key.getBytes(StandardCharsets.US_ASCII);
    }

    public static OperatorKey make(Path directory) throws IOException {
        var random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        var key = HexFormat.of().formatHex(random);
        PrivateFiles.replace(directory.resolve(FILE), key);
        return new OperatorKey(key);
    }

    /// What a command is to send; empty if it may not, or the node has never run.
    public static Optional<String> read(Path directory) {
        try {
            return Optional.of(Files.readString(directory.resolve(FILE)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public boolean isGiven(@Nullable String said) {
        return said != null && MessageDigest.isEqual(said.getBytes(StandardCharsets.UTF_8), key);
    }
}
