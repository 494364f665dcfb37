package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.memory.CheckedByteStream;
import dev.mainstay.sql.type.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.bcpg.CompressionAlgorithmTags;
import org.bouncycastle.openpgp.PGPCompressedDataGenerator;
import org.bouncycastle.openpgp.PGPEncryptedDataGenerator;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPLiteralData;
import org.bouncycastle.openpgp.PGPLiteralDataGenerator;
import org.bouncycastle.openpgp.operator.PGPKeyEncryptionMethodGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPBEKeyEncryptionMethodGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPGPDataEncryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;
import org.bouncycastle.openpgp.operator.bc.BcPublicKeyKeyEncryptionMethodGenerator;

/// Writes OpenPGP messages in the forms that pgcrypto reads.
record PgpEncryption(PgpOptions options, boolean isText) {

    /// The size of the parts of a packet whose length is not known in advance.
    private static final int PART = 1 << 14;

    Bytes withPassword(byte[] plain, char[] password) {
        if (options.keyCipher != 0 && options.keyCipher != options.cipher) {
            throw SqlErrors.notSupported("s2k-cipher-algo must be the same as cipher-algo");
        }
        return PgpOperation.checked(() -> {
            var digest = new BcPGPDigestCalculatorProvider().get(options.digest);
            return encrypt(
                    plain,
                    new BcPBEKeyEncryptionMethodGenerator(
                            password, digest, options.encodedCount()));
        });
    }

    Bytes withKey(byte[] plain, byte[] exported) {
        return PgpOperation.checked(() -> {
            var key = PgpKey.parse(exported).forEncryption();
            return encrypt(plain, new BcPublicKeyKeyEncryptionMethodGenerator(key));
        });
    }

    private Bytes encrypt(byte[] plain, PGPKeyEncryptionMethodGenerator method)
            throws IOException, PGPException {
        var generator =
                new PGPEncryptedDataGenerator(
                        new BcPGPDataEncryptorBuilder(options.cipher)
                                .setWithIntegrityPacket(options.hasIntegrityCheck));
        generator.setForceSessionKey(options.hasSessionKey);
        generator.addMethod(method);
        var content = isText && options.convertsNewlines ? withCarriageReturns(plain) : plain;
        char format =
                !isText
                        ? PGPLiteralData.BINARY
                        : options.isUnicode ? PGPLiteralData.UTF8 : PGPLiteralData.TEXT;
        var message = new CheckedByteStream(0);
        try (var encrypted = generator.open(message, new byte[PART]);
                var compressed = compressing(encrypted);
                var literal =
                        new PGPLiteralDataGenerator()
                                .open(
                                        compressed,
                                        format,
                                        "",
                                        content.length,
                                        Date.from(Instant.EPOCH))) {
            for (int at = 0; at < content.length; at += PART) {
                Interrupts.check();
                literal.write(content, at, Math.min(PART, content.length - at));
            }
        }
        return Bytes.wrap(message.toByteArray());
    }

    private OutputStream compressing(OutputStream out) throws IOException, PGPException {
        if (options.compression == 0 || options.compressionLevel == 0) {
            return out;
        }
        if (options.compression == CompressionAlgorithmTags.BZIP2) {
            throw CipherErrors.of("Unsupported compression algorithm");
        }
        return new PGPCompressedDataGenerator(options.compression, options.compressionLevel)
                .open(out, new byte[PART]);
    }

    private static byte[] withCarriageReturns(byte[] text) {
        var converted = new CheckedByteStream(text.length);
        for (byte next : text) {
            Interrupts.check();
            if (next == '\n') {
                converted.write('\r');
            }
            converted.write(next);
        }
        return converted.toByteArray();
    }
}
