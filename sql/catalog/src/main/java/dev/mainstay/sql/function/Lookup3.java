package dev.mainstay.sql.function;

/// Bob Jenkins' `lookup3` hash, with the initialization and finalization of PostgreSQL's
/// `hash_bytes`.
final class Lookup3 {

    private int a;
    private int b;
    private int c;

    private Lookup3(int length, long seed) {
        a = 0x9e3779b9 + length + 3923095;
        b = a;
        c = a;
        if (seed != 0) {
            a += (int) (seed >>> 32);
            b += (int) seed;
            mix();
        }
    }

    /// The lower half is the 32-bit hash if the seed is 0.
    static long hash(byte[] bytes, long seed) {
        var state = new Lookup3(bytes.length, seed);
        int at = 0;
        for (; bytes.length - at >= 12; at += 12) {
            state.a += word(bytes, at, 4);
            state.b += word(bytes, at + 4, 4);
            state.c += word(bytes, at + 8, 4);
            state.mix();
        }
        int rest = bytes.length - at;
        state.a += word(bytes, at, Math.min(rest, 4));
        state.b += word(bytes, at + 4, Math.clamp(rest - 4, 0, 4));
        // The lowest byte of c is reserved for the length.
        state.c += word(bytes, at + 8, Math.clamp(rest - 8, 0, 3)) << 8;
        return state.end();
    }

    static long hash(int value, long seed) {
        var state = new Lookup3(4, seed);
        state.a += value;
        return state.end();
    }

    private static int word(byte[] bytes, int at, int count) {
        int word = 0;
        for (int i = 0; i < count; i++) {
            word |= (bytes[at + i] & 0xFF) << (8 * i);
        }
        return word;
    }

    private void mix() {
        a -= c;
        a ^= Integer.rotateLeft(c, 4);
        c += b;
        b -= a;
        b ^= Integer.rotateLeft(a, 6);
        a += c;
        c -= b;
        c ^= Integer.rotateLeft(b, 8);
        b += a;
        a -= c;
        a ^= Integer.rotateLeft(c, 16);
        c += b;
        b -= a;
        b ^= Integer.rotateLeft(a, 19);
        a += c;
        c -= b;
        c ^= Integer.rotateLeft(b, 4);
        b += a;
    }

    private long end() {
        c ^= b;
        c -= Integer.rotateLeft(b, 14);
        a ^= c;
        a -= Integer.rotateLeft(c, 11);
        b ^= a;
        b -= Integer.rotateLeft(a, 25);
        c ^= b;
        c -= Integer.rotateLeft(b, 16);
        a ^= c;
        a -= Integer.rotateLeft(c, 4);
        b ^= a;
        b -= Integer.rotateLeft(a, 14);
        c ^= b;
        c -= Integer.rotateLeft(b, 24);
        return (long) b << 32 | (c & 0xFFFF_FFFFL);
    }
}
