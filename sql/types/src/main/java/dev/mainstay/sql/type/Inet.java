package dev.mainstay.sql.type;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An inet or cidr value: an address of 4 or 16 bytes, whose first `bits` bits are the network
/// prefix. The array must not be modified.
public record Inet(byte[] address, int bits) implements Comparable<Inet> {

    public int maxBits() {
        return address.length * 8;
    }

    /// Returns true if no host bit is set.
    public boolean isNetwork() {
        for (int i = bits; i < maxBits(); i++) {
            if (isSet(i)) {
                return false;
            }
        }
        return true;
    }

    private boolean isSet(int bit) {
        return (address[bit >> 3] & (0x80 >> (bit & 7))) != 0;
    }

    /// Returns the length of the common prefix, at most `most`. Both addresses must be of one
    /// family.
    public int commonBits(Inet other, int most) {
        int bit = 0;
        while (bit < most && isSet(bit) == other.isSet(bit)) {
            bit++;
        }
        return bit;
    }

    /// Sorts IPv4 first, then by network, prefix length and the whole address.
    @Override
    public int compareTo(Inet other) {
        if (address.length != other.address.length) {
            return address.length - other.address.length;
        }
        int shared = Math.min(bits, other.bits);
        if (commonBits(other, shared) == shared && bits != other.bits) {
            return bits - other.bits;
        }
        return Arrays.compareUnsigned(address, other.address);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Inet i && bits == i.bits && Arrays.equals(address, i.address);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(address) * 31 + bits;
    }
}
