package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.type.BinaryInput;
import dev.mainstay.sql.type.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.bouncycastle.bcpg.BCPGInputStream;
import org.bouncycastle.bcpg.MarkerPacket;
import org.bouncycastle.bcpg.Packet;
import org.bouncycastle.bcpg.PublicKeyEncSessionPacket;
import org.bouncycastle.bcpg.SymmetricKeyEncSessionPacket;
import org.bouncycastle.openpgp.PGPCompressedData;
import org.bouncycastle.openpgp.PGPEncryptedData;
import org.bouncycastle.openpgp.PGPEncryptedDataList;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPLiteralData;
import org.bouncycastle.openpgp.PGPMarker;
import org.bouncycastle.openpgp.PGPPBEEncryptedData;
import org.bouncycastle.openpgp.PGPPublicKeyEncryptedData;
import org.bouncycastle.openpgp.bc.BcPGPObjectFactory;
import org.bouncycastle.openpgp.operator.bc.BcPBEDataDecryptorFactory;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;
import org.bouncycastle.openpgp.operator.bc.BcPublicKeyDataDecryptorFactory;
import org.jspecify.annotations.Nullable;

/// Reads OpenPGP messages. It returns nothing of a message whose integrity check fails.
record PgpDecryption(PgpOptions options, boolean isText) {

    private static final int BUFFER = 1 << 12;

    Object withPassword(byte[] message, char[] password) {
        return PgpOperation.checked(() -> {
            if (!(open(message).get(0) instanceof PGPPBEEncryptedData data
                    && firstPacket(message) instanceof SymmetricKeyEncSessionPacket session)) {
                throw CipherErrors.corrupt();
            }
            PgpKey.checkDerivation(session.getS2K());
            var decryptor =
                    new BcPBEDataDecryptorFactory(password, new BcPGPDigestCalculatorProvider());
            return read(data, data.getDataStream(decryptor));
        });
    }

    Object withKey(byte[] message, byte[] exported, @Nullable String password) {
        return PgpOperation.checked(() -> {
            var key = PgpKey.parse(exported).forDecryption(password);
            for (var recipient : open(message)) {
                if (recipient instanceof PGPPublicKeyEncryptedData data
                        && (data.getKeyIdentifier().isWildcard()
                                || data.getKeyIdentifier().getKeyId() == key.getKeyID())) {
                    return read(data, data.getDataStream(new BcPublicKeyDataDecryptorFactory(key)));
                }
            }
            throw CipherErrors.of("Wrong key");
        });
    }

    /// Returns the id of a key, or of the key that a message needs.
    static String keyId(byte[] data) {
        return PgpOperation.checked(() ->
                switch (firstPacket(data)) {
                    case null -> throw CipherErrors.of("No encryption key found");
                    case SymmetricKeyEncSessionPacket _ -> "SYMKEY";
                    case PublicKeyEncSessionPacket session ->
                            session.getKeyID() == 0
                                    ? "ANYKEY"
                                    : "%016X".formatted(session.getKeyID());
                    default -> "%016X".formatted(PgpKey.parse(data).subkey().getKeyID());
                });
    }

    private static @Nullable Packet firstPacket(byte[] data) throws IOException {
        var packets = new BCPGInputStream(new ByteArrayInputStream(data));
        var first = packets.readPacket();
        return first instanceof MarkerPacket ? packets.readPacket() : first;
    }

    /// Returns the recipients of a message. Like pgcrypto, it refuses AEAD.
    private static PGPEncryptedDataList open(byte[] message) throws IOException {
        var objects = new BcPGPObjectFactory(message);
        var first = objects.nextObject();
        if ((first instanceof PGPMarker ? objects.nextObject() : first)
                        instanceof PGPEncryptedDataList list
                && !list.get(0).isAEAD()) {
            return list;
        }
        throw CipherErrors.corrupt();
    }

    private Object read(PGPEncryptedData data, InputStream decrypted)
            throws IOException, PGPException {
        var packet = new BcPGPObjectFactory(decrypted).nextObject();
        if (packet instanceof PGPCompressedData compressed) {
            packet = new BcPGPObjectFactory(compressed.getDataStream()).nextObject();
        }
        if (!(packet instanceof PGPLiteralData literal)) {
            throw CipherErrors.corrupt();
        }
        var content = readAll(literal.getInputStream());
        if (data.isIntegrityProtected() && !data.verify()) {
            throw CipherErrors.corrupt();
        }
        if (!isText) {
            return Bytes.wrap(content);
        }
        if (literal.getFormat() != PGPLiteralData.TEXT
                && literal.getFormat() != PGPLiteralData.UTF8) {
            throw CipherErrors.of("Not text data");
        }
        var text = BinaryInput.text(content);
        return options.convertsNewlines ? text.replace("\r\n", "\n") : text;
    }

    /// Reads within the limit of the heap, because a short message can inflate to any size.
    private static byte[] readAll(InputStream in) throws IOException {
        var content = new CheckedByteStream(0);
        var buffer = new byte[BUFFER];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            Interrupts.check();
            content.write(buffer, 0, count);
        }
        return content.toByteArray();
    }
}
