package dev.mainstay.server.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.gson.Gson;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.SecureRandom;

/// One request and its answer between two holders of the shared secret. One thread uses it.
///
/// Each side first sends a random nonce. A message is JSON, signed by HMAC-SHA256 together with the
/// sender's side and both nonces, so it cannot be forged, replayed or reflected. Messages are not
/// encrypted: they hold only names, public keys and certificates.
final class SignedConnection {

    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int NONCE_BYTES = 32;
    private static final int SIGNATURE_BYTES = 32;
    private static final Gson GSON = new Gson();
    private static final SecureRandom RANDOM = new SecureRandom();

    private final DataInputStream in;
    private final DataOutputStream out;
    private final byte[] secret;
    private final boolean isClient;
    private final byte[] ownNonce = new byte[NONCE_BYTES];
    private final byte[] otherNonce = new byte[NONCE_BYTES];

    SignedConnection(Socket socket, byte[] secret, boolean isClient) throws IOException {
        this.secret = secret;
        this.isClient = isClient;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(socket.getOutputStream());
        RANDOM.nextBytes(ownNonce);
        out.write(ownNonce);
        in.readFully(otherNonce);
    }

    void send(Object message) throws IOException {
        var text = GSON.toJson(message);
        out.writeUTF(text);
        out.write(signature(isClient, ownNonce, otherNonce, text));
    }

    <T> T receive(Class<T> type) throws IOException {
        var text = in.readUTF();
        if (!MessageDigest.isEqual(
                in.readNBytes(SIGNATURE_BYTES), signature(!isClient, otherNonce, ownNonce, text))) {
            throw new ProtocolException("it has another secret");
        }
        return GSON.fromJson(text, type);
    }

    private byte[] signature(boolean isOfClient, byte[] sender, byte[] receiver, String text) {
        return Hashing.hmacSha256(secret)
                .newHasher()
                .putBoolean(isOfClient)
                .putBytes(sender)
                .putBytes(receiver)
                .putString(text, UTF_8)
                .hash()
                .asBytes();
    }
}
