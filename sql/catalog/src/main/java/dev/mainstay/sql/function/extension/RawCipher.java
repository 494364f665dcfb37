package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.memory.NodeHeap;
import dev.mainstay.sql.type.ValueLimit;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.BlockCipher;
import org.bouncycastle.crypto.BufferedBlockCipher;
import org.bouncycastle.crypto.DataLengthException;
import org.bouncycastle.crypto.DefaultBufferedBlockCipher;
import org.bouncycastle.crypto.InvalidCipherTextException;
import org.bouncycastle.crypto.engines.AESEngine;
import org.bouncycastle.crypto.engines.BlowfishEngine;
import org.bouncycastle.crypto.engines.CAST5Engine;
import org.bouncycastle.crypto.engines.DESEngine;
import org.bouncycastle.crypto.engines.DESedeEngine;
import org.bouncycastle.crypto.modes.CBCBlockCipher;
import org.bouncycastle.crypto.modes.CFBBlockCipher;
import org.bouncycastle.crypto.paddings.PaddedBufferedBlockCipher;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.crypto.params.ParametersWithIV;

/// A cipher of `encrypt` and `decrypt`, which is named as in `aes-cbc/pad:pkcs`.
record RawCipher(String algorithm, String mode, boolean isPadded) {

    private static final Pattern NAME =
            Pattern.compile("(aes|rijndael|bf|blowfish|des|3des|des3|cast5)(?:-(cbc|ecb|cfb))?");

    /// The bytes between two checks for a cancel.
    private static final int CHUNK = 1 << 16;

    static RawCipher parse(String type) {
        var parts = ValueLimit.split(type.toLowerCase(Locale.ROOT), "/");
        var padding = "pad:pkcs";
        for (int i = 1; i < parts.length; i++) {
            if (parts[i].startsWith("pad:")) {
                padding = parts[i];
            } else if (!parts[i].isEmpty()) {
                throw unusable(
                        type, parts[i].contains(":") ? "Unknown option" : "Badly formatted type");
            }
        }
        var name = NAME.matcher(parts[0]);
        if (!name.matches() || !padding.matches("pad:(pkcs|none)")) {
            throw unusable(type, "No such cipher algorithm");
        }
        var mode = Objects.requireNonNullElse(name.group(2), "cbc");
        return new RawCipher(
                name.group(1), mode, padding.equals("pad:pkcs") && !mode.equals("cfb"));
    }

    private static SqlException unusable(String type, String reason) {
        return SqlErrors.invalidParameter("Cannot use \"" + type + "\": " + reason);
    }

    /// @param function the name of the SQL function
    /// @param vector the initialization vector, which is cut or filled with zeros to one block
    byte[] run(String function, byte[] input, byte[] key, byte[] vector) {
        boolean encrypts = function.startsWith("encrypt");
        var cipher = cipher();
        var secret = new KeyParameter(fitted(key));
        cipher.init(
                encrypts,
                mode.equals("ecb")
                        ? secret
                        : new ParametersWithIV(
                                secret, Arrays.copyOf(vector, cipher.getBlockSize())));
        NodeHeap.OF_PROCESS.need(input.length, 2);
        var output = new byte[input.length + cipher.getBlockSize()];
        try {
            int length = 0;
            for (int at = 0; at < input.length; at += CHUNK) {
                Interrupts.check();
                length +=
                        cipher.processBytes(
                                input, at, Math.min(CHUNK, input.length - at), output, length);
            }
            length += cipher.doFinal(output, length);
            return Arrays.copyOf(output, length);
        } catch (InvalidCipherTextException | DataLengthException _) {
            throw CipherErrors.of(
                    function + " error: " + (encrypts ? "Encryption failed" : "Decryption failed"));
        }
    }

    private BufferedBlockCipher cipher() {
        BlockCipher engine =
                switch (algorithm) {
                    case "aes", "rijndael" -> AESEngine.newInstance();
                    case "des" -> new DESEngine();
                    case "3des", "des3" -> new DESedeEngine();
                    case "cast5" -> new CAST5Engine();
                    default -> new BlowfishEngine();
                };
        BlockCipher chained =
                switch (mode) {
                    case "cbc" -> CBCBlockCipher.newInstance(engine);
                    case "cfb" ->
                            CFBBlockCipher.newInstance(engine, engine.getBlockSize() * Byte.SIZE);
                    default -> engine;
                };
        return isPadded
                ? new PaddedBufferedBlockCipher(chained)
                : new DefaultBufferedBlockCipher(chained);
    }

    /// Cuts a key, or fills it with zeros, to a length that the algorithm takes.
    private byte[] fitted(byte[] key) {
        return switch (algorithm) {
            case "aes", "rijndael" ->
                    Arrays.copyOf(key, Math.clamp(8L * Math.ceilDiv(key.length, 8), 16, 32));
            case "des" -> Arrays.copyOf(key, 8);
            case "3des", "des3" -> Arrays.copyOf(key, 24);
            case "cast5" -> Arrays.copyOf(key, Math.clamp(key.length, 5, 16));
            default -> {
                // Blowfish cycles through its key, so a short key equals its repetition.
                var cut = Arrays.copyOf(key, Math.clamp(key.length, 1, 56));
                yield cut.length >= 4
                        ? cut
                        : org.bouncycastle.util.Arrays.concatenate(cut, cut, cut, cut);
            }
        };
    }
}
