package dev.mainstay.server.security;

import dev.mainstay.sql.access.ScramSecret;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// The server's side of one SCRAM-SHA-256 login. A user without a secret goes through the same
/// exchange and fails at the proof, so a client cannot find out which users exist.
public final class ScramExchange {

    public static final String MECHANISM = "SCRAM-SHA-256";

    /// SCRAM with channel binding: the client also proves that it sees this server's certificate,
    /// which rules out a man in the middle.
    public static final String BOUND = "SCRAM-SHA-256-PLUS";

    private static final String BINDING = "tls-server-end-point";

    private static final int NONCE_BYTES = 18;
    private static final SecureRandom RANDOM = new SecureRandom();

    /// Derives a stable salt for each user that does not exist.
    private static final byte[] MOCK_KEY = random(32);

    private final ScramSecret secret;
    private final boolean isMock;

    /// The hash of the certificate that the client must have seen; null if channel binding is not
    /// possible.
    private final byte @Nullable [] endPoint;

    private final boolean isBound;
    private String nonce = "";
    private String clientFirstBare = "";
    private String serverFirst = "";
    private String bindingHeader = "";

    /// The client's message is malformed.
    public static final class Malformed extends Exception {

        private static final long serialVersionUID = 1;

        Malformed(String message) {
            super(message);
        }
    }

    /// Channel binding has failed.
    public static final class BindingFailure extends Exception {

        private static final long serialVersionUID = 1;

        BindingFailure(String message) {
            super(message);
        }
    }

    /// @param secret null for a user who has none, or does not exist
    /// @param endPoint the hash of the server's certificate ([Tls#endPoint]), or null
    /// @param isBound whether the client has chosen [#BOUND]
    public ScramExchange(
            String user,
            @Nullable ScramSecret secret,
            byte @Nullable [] endPoint,
            boolean isBound) {
        this.endPoint = endPoint;
        this.isBound = isBound;
        this.isMock = secret == null;
        this.secret = secret == null ? ScramSecret.mock(ScramSecret.hmac(MOCK_KEY, user)) : secret;
    }

    /// Answers the client's first message.
    public String begin(String clientFirst) throws Malformed, BindingFailure {
        int first = clientFirst.indexOf(',');
        int second = clientFirst.indexOf(',', first + 1);
        if (first < 1 || second < 0) {
            throw new Malformed("malformed SCRAM message");
        }
        checkBinding(clientFirst.substring(0, first));
        if (second != first + 1) {
            throw new Malformed("client uses authorization identity, but it is not supported");
        }
        bindingHeader = clientFirst.substring(0, second + 1);
        clientFirstBare = clientFirst.substring(second + 1);
        var clientNonce = attribute(clientFirstBare, 1, 'r');
        if (clientNonce.isEmpty()) {
            throw new Malformed("malformed SCRAM message");
        }
        var encoder = Base64.getEncoder();
        nonce = clientNonce + encoder.encodeToString(random(NONCE_BYTES));
        serverFirst =
                "r="
                        + nonce
                        + ",s="
                        + encoder.encodeToString(secret.salt())
                        + ",i="
                        + secret.iterations();
        return serverFirst;
    }

    /// @param flag `n`: the client does not bind; `y`: it could, but believes that the server
    ///   cannot; `p=` and a binding type: it binds
    private void checkBinding(String flag) throws Malformed, BindingFailure {
        if (flag.startsWith("p=")) {
            if (!isBound) {
                throw new Malformed(
                        "client selected SCRAM-SHA-256 without channel binding, but the SCRAM"
                                + " message includes channel binding data");
            }
            if (!flag.equals("p=" + BINDING)) {
                throw new Malformed(
                        "unsupported SCRAM channel-binding type \"" + flag.substring(2) + "\"");
            }
        } else if (!flag.equals("n") && !flag.equals("y")) {
            throw new Malformed("malformed SCRAM message");
        } else if (isBound) {
            throw new Malformed(
                    "client selected SCRAM-SHA-256-PLUS, but the SCRAM message does not include"
                            + " channel binding data");
        } else if (flag.equals("y") && endPoint != null) {
            throw new BindingFailure("SCRAM channel binding negotiation error");
        }
    }

    private byte[] expectedBinding() {
        var header = bindingHeader.getBytes(StandardCharsets.UTF_8);
        if (!isBound || endPoint == null) {
            return header;
        }
        var all = Arrays.copyOf(header, header.length + endPoint.length);
        System.arraycopy(endPoint, 0, all, header.length, endPoint.length);
        return all;
    }

    /// Checks the client's proof, and returns the server's final message; null if the password is
    /// wrong.
    public @Nullable String finish(String clientFinal) throws Malformed, BindingFailure {
        var answer = finish(clientFinal, secret);
        return isMock ? null : answer;
    }

    /// Like [#finish(String)], for a client whose password may be the operator's key. The client
    /// has salted that key as the role's own password is salted.
    public @Nullable String finish(String clientFinal, OperatorKey key)
            throws Malformed, BindingFailure {
        return finish(
                clientFinal, ScramSecret.derive(key.text(), secret.salt(), secret.iterations()));
    }

    private @Nullable String finish(String clientFinal, ScramSecret expected)
            throws Malformed, BindingFailure {
        int proofAt = clientFinal.lastIndexOf(",p=");
        if (proofAt < 0) {
            throw new Malformed("malformed SCRAM message");
        }
        byte[] proof;
        byte[] binding;
        try {
            proof = Base64.getDecoder().decode(clientFinal.substring(proofAt + 3));
            binding = Base64.getDecoder().decode(attribute(clientFinal, 0, 'c'));
        } catch (IllegalArgumentException e) {
            throw new Malformed("malformed SCRAM message");
        }
        if (!MessageDigest.isEqual(binding, expectedBinding())) {
            if (isBound) {
                throw new BindingFailure("SCRAM channel binding check failed");
            }
            throw new Malformed(
                    "unexpected SCRAM channel-binding attribute in client-final-message");
        }
        if (!attribute(clientFinal, 1, 'r').equals(nonce)) {
            throw new Malformed("invalid SCRAM response");
        }
        var authMessage =
                clientFirstBare + ',' + serverFirst + ',' + clientFinal.substring(0, proofAt);
        return expected.acceptsProof(proof, authMessage)
                ? "v=" + Base64.getEncoder().encodeToString(expected.serverSignature(authMessage))
                : null;
    }

    /// Returns the value of the attribute at an index, which must have this letter.
    private static String attribute(String message, int index, char letter) throws Malformed {
        var parts = message.split(",", -1);
        if (index >= parts.length || !parts[index].startsWith(letter + "=")) {
            throw new Malformed("malformed SCRAM message");
        }
        return parts[index].substring(2);
    }

    private static byte[] random(int length) {
        var bytes = new byte[length];
        RANDOM.nextBytes(bytes);
        return bytes;
    }
}
