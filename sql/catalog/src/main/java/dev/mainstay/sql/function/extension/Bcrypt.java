package dev.mainstay.sql.function.extension;

import dev.mainstay.sql.error.Interrupts;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// The password hash bcrypt (Provos and Mazières, 1999). Libraries have it too, but cannot be
/// interrupted, and the client chooses a cost of up to 2³¹ rounds.
final class Bcrypt {

    static final int SALT_BYTES = 16;

    private static final int SUBKEYS = 18;
    private static final int WORDS = SUBKEYS + 4 * 256;
    private static final int HASH_BYTES = 23;

    /// Blowfish starts with the fraction of π in its subkeys and its four S-boxes.
    private static final int[] INITIAL = fractionOfPi();

    /// The subkeys, followed by the S-boxes.
    private final int[] state = INITIAL.clone();

    private int left;
    private int right;

    private Bcrypt() {}

    /// Computes π by Machin's formula, with 64 spare bits.
    private static int[] fractionOfPi() {
        var one = BigInteger.ONE.shiftLeft(32 * WORDS + 64);
        var pi = arccot(5, one).shiftLeft(4).subtract(arccot(239, one).shiftLeft(2));
        var words = new int[WORDS];
        ByteBuffer.wrap(pi.toByteArray(), 1, 4 * WORDS).asIntBuffer().get(words);
        return words;
    }

    private static BigInteger arccot(long x, BigInteger one) {
        var sum = BigInteger.ZERO;
        var power = one.divide(BigInteger.valueOf(x));
        for (long n = 1; power.signum() != 0; n += 2) {
            sum = sum.add(power.divide(BigInteger.valueOf(n)));
            power = power.divide(BigInteger.valueOf(-x * x));
        }
        return sum;
    }

    /// @param cost the logarithm of the number of rounds
    /// @param extendsSign true for `$2x$`, which reproduces an old bug with bytes above 127
    static byte[] hash(byte[] password, byte[] salt, int cost, boolean extendsSign) {
        var key =
                cycle(
                        Arrays.copyOf(password, Math.min(password.length + 1, 4 * SUBKEYS)),
                        extendsSign);
        var saltWords = cycle(salt, false);
        var none = new int[4];
        var cipher = new Bcrypt();
        cipher.expand(key, saltWords);
        for (long round = 0; round < 1L << cost; round++) {
            Interrupts.check();
            cipher.expand(key, none);
            cipher.expand(saltWords, none);
        }
        var text = ByteBuffer.wrap("OrpheanBeholderScryDoubt".getBytes(StandardCharsets.US_ASCII));
        for (int at = 0; at < text.capacity(); at += 8) {
            cipher.left = text.getInt(at);
            cipher.right = text.getInt(at + 4);
            for (int i = 0; i < 64; i++) {
                cipher.encrypt();
            }
            text.putInt(at, cipher.left).putInt(at + 4, cipher.right);
        }
        return Arrays.copyOf(text.array(), HASH_BYTES);
    }

    /// Repeats the bytes to fill one word for each subkey.
    private static int[] cycle(byte[] bytes, boolean extendsSign) {
        var words = new int[SUBKEYS];
        for (int i = 0; i < 4 * SUBKEYS; i++) {
            int next = bytes[i % bytes.length];
            words[i / 4] = words[i / 4] << 8 | (extendsSign ? next : next & 0xFF);
        }
        return words;
    }

    private void expand(int[] key, int[] salt) {
        for (int i = 0; i < SUBKEYS; i++) {
            state[i] ^= key[i];
        }
        left = 0;
        right = 0;
        for (int i = 0; i < WORDS; i += 2) {
            left ^= salt[i & 3];
            right ^= salt[(i + 1) & 3];
            encrypt();
            state[i] = left;
            state[i + 1] = right;
        }
    }

    private void encrypt() {
        int l = left ^ state[0];
        int r = right;
        for (int i = 1; i < SUBKEYS - 1; i += 2) {
            r ^= feistel(l) ^ state[i];
            l ^= feistel(r) ^ state[i + 1];
        }
        left = r ^ state[SUBKEYS - 1];
        right = l;
    }

    private int feistel(int x) {
        return ((box(0, x >>> 24) + box(1, x >>> 16)) ^ box(2, x >>> 8)) + box(3, x);
    }

    private int box(int number, int index) {
        return state[SUBKEYS + 256 * number + (index & 0xFF)];
    }
}
