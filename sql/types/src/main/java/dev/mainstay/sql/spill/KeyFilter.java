package dev.mainstay.sql.spill;

/// A Bloom filter that saves most lookups of absent keys the search of a [SortedRun]. All bits of
/// one key lie in one word.
///
/// The filter's size is limited, so it rejects fewer keys of a very large run. A map has few such
/// runs.
final class KeyFilter {

    private static final int KEYS_PER_WORD = 4;
    private static final int WORDS_MAX = 1 << 17;

    /// A filter with more keys in each word would reject almost nothing.
    private static final int USELESS_KEYS_PER_WORD = 24;

    private final long[] words;

    KeyFilter(long keys) {
        boolean isUseless = keys > (long) WORDS_MAX * USELESS_KEYS_PER_WORD;
        words = new long[isUseless ? 1 : Math.clamp(keys / KEYS_PER_WORD, 1, WORDS_MAX)];
    }

    /// Returns FNV-1a of the key, mixed so that all bits depend on the last byte.
    static long hash(byte[] key) {
        long hash = 0xcbf29ce484222325L;
        for (byte b : key) {
            hash = (hash ^ b) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
        return hash ^ (hash >>> 29);
    }

    void add(long hash) {
        words[word(hash)] |= bits(hash);
    }

    boolean mayContain(long hash) {
        return (~words[word(hash)] & bits(hash)) == 0;
    }

    private int word(long hash) {
        return (int) (((hash >>> 32) * words.length) >>> 32);
    }

    private static long bits(long hash) {
        return 1L << hash | 1L << (hash >>> 6) | 1L << (hash >>> 12) | 1L << (hash >>> 18);
    }
}
