package dev.mainstay.sql.index;

import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.type.PgType;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Builds the bytes of tokens. Part of the disk format.
public final class TokenBytes {

    /// The version of [KeyEncoder] in all tokens.
    private static final int KEY_VERSION = 1;

    /// A longer key is cut, and followed by its hash.
    static final int KEY_BYTES_MAX = 96;

    static final long HASH_SEED = 0xCBF2_9CE4_8422_2325L;

    private TokenBytes() {}

    /// Returns the encoder whose bytes are equal for equal values, and sort as the values do.
    static KeyEncoder encoder(PgType type) {
        return KeyEncoder.of(type, KEY_VERSION);
    }

    /// Returns a token for a value of any length. Tokens whose first bytes differ sort as their
    /// values do.
    static byte[] of(KeyEncoder encoder, Object value) {
        var sink = new KeyBuilder().int1(1);
        encoder.write(sink, value);
        return shortened(sink);
    }

    static byte[] shortened(KeyBuilder sink) {
        if (sink.length() > KEY_BYTES_MAX) {
            long hash = hash(HASH_SEED, sink.toByteArray());
            sink.truncate(KEY_BYTES_MAX);
            sink.int8(hash);
        }
        return sink.toByteArray();
    }

    /// Returns the leading bytes of a token that are in the order of the values.
    static byte[] ordered(byte[] token) {
        return token.length > KEY_BYTES_MAX ? Arrays.copyOf(token, KEY_BYTES_MAX) : token;
    }

    /// Continues a 64-bit FNV-1a hash.
    static long hash(long seed, byte[] bytes) {
        long hash = seed;
        for (byte b : bytes) {
            hash = (hash ^ (b & 0xFF)) * 0x100_0000_01B3L;
        }
        return hash;
    }

    /// Continues a hash with a text and a terminator.
    static long hash(long seed, String text) {
        return hash(hash(seed, text.getBytes(StandardCharsets.UTF_8)), new byte[1]);
    }

    public static byte[] concat(byte[] first, byte[] second) {
        var both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
