package dev.mainstay.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.ongres.scram.client.ScramClient;
import com.ongres.scram.common.ClientFirstMessage;
import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ServerFirstMessage;
import com.ongres.scram.common.exception.ScramException;
import com.ongres.stringprep.Tables;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.text.Normalizer;
import java.util.Base64;
import java.util.List;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.jspecify.annotations.Nullable;

/// One SCRAM-SHA-256 login (RFC 5802), by which no password travels.
///
/// The library gets the password salted, because the library would normalize it. A node may have
/// stored the password unchanged, so the caller must try both forms.
public final class ScramLogin {

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final HashFunction TOKENS = Hashing.hmacSha256(ScramFunctions.salt(32, RANDOM));

    /// The node takes the role from the login request.
    private static final String USER = "*";

    /// Bounds how long a node can keep the client computing.
    private static final int ITERATIONS_MAX = 9_999_999;

    private final String password;
    private @Nullable String nonce;
    private @Nullable ScramClient client;

    public ScramLogin(String password) {
        this.password = password;
    }

    /// Returns `scram_token` for a password. It reveals nothing about the password.
    public static ByteString token(String password) {
        return ByteString.copyFrom(TOKENS.hashString(password, UTF_8).asBytes());
    }

    /// Applies the mappings of SASLprep, whether or not SASLprep prohibits the password.
    public static String normalize(String password) {
        var mapped = new StringBuilder();
        password.codePoints()
                .map(c -> Tables.prohibitionNonAsciiSpace(c) ? ' ' : c)
                .filter(c -> !Tables.mapToNothing(c))
                .forEach(mapped::appendCodePoint);
        return mapped.isEmpty() ? password : Normalizer.normalize(mapped, Normalizer.Form.NFKC);
    }

    /// Returns the answer to the node's next message, or null after the last one.
    public @Nullable String answer(String message) throws ScramException, GeneralSecurityException {
        if (nonce == null) {
            nonce = ScramFunctions.nonce(24, RANDOM);
            return new ClientFirstMessage(USER, nonce).toString();
        }
        if (client != null) {
            client.serverFinalMessage(message);
            return null;
        }
        var first = ServerFirstMessage.parseFrom(message, nonce);
        client =
                ScramClient.builder()
                        .advertisedMechanisms(List.of("SCRAM-SHA-256"))
                        .username(USER)
                        .saltedPassword(salted(first.getSalt(), first.getIterationCount()))
                        .nonceSupplier(first::getClientNonce)
                        .build();
        client.clientFirstMessage();
        client.serverFirstMessage(message);
        return client.clientFinalMessage().toString();
    }

    private byte[] salted(String salt, int iterations) throws GeneralSecurityException {
        if (iterations > ITERATIONS_MAX) {
            throw new GeneralSecurityException("the node demands " + iterations + " iterations");
        }
        var spec =
                new PBEKeySpec(
                        password.toCharArray(), Base64.getDecoder().decode(salt), iterations, 256);
        return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                .generateSecret(spec)
                .getEncoded();
    }
}
