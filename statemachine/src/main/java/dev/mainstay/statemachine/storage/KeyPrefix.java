package dev.mainstay.statemachine.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The first bytes of a key, which all keys of one SQL table or index have in common.
final class KeyPrefix {
    static final int BYTES = 5;
    private static final int SLOT_BITS = 8;
    static final int SLOTS = 1 << SLOT_BITS;

    private KeyPrefix() {}

    /// Returns a hash of the key's prefix, below [#SLOTS].
    static int slot(byte[] key) {
        return PointCache.hash(Arrays.copyOf(key, BYTES), SLOT_BITS);
    }

    /// Returns the least key after all that have this key's prefix, or null if there is none.
    static byte @Nullable [] end(byte[] key) {
        for (int length = BYTES; length > 0; length--) {
            var end = Arrays.copyOf(key, length);
            if (++end[length - 1] != 0) {
                return end;
            }
        }
        return null;
    }

    /// Returns whether all keys with `from <= key < to` have the same prefix.
    static boolean isShared(byte[] from, byte[] to) {
        var end = from.length < BYTES ? null : end(from);
        return end != null && Arrays.compareUnsigned(to, end) <= 0;
    }
}
