package dev.mainstay.sql.type;

import java.util.stream.IntStream;

/// The checksum by which PostgreSQL sorts the operands of a tsquery, and shortens trigrams. It
/// shifts to the left, but uses the table of the CRC-32 that shifts to the right, so no library has
/// it.
public final class LegacyCrc {

    private static final int[] TABLE = IntStream.range(0, 256).map(LegacyCrc::entry).toArray();

    private LegacyCrc() {}

    public static int of(byte[] bytes) {
        int sum = -1;
        for (byte b : bytes) {
            sum = TABLE[(sum >>> 24 ^ b) & 0xFF] ^ sum << 8;
        }
        return ~sum;
    }

    private static int entry(int index) {
        int entry = index;
        for (int bit = 0; bit < 8; bit++) {
            entry = entry >>> 1 ^ (-(entry & 1) & 0xEDB88320);
        }
        return entry;
    }
}
