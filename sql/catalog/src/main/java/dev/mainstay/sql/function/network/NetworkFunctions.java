package dev.mainstay.sql.function.network;

import static dev.mainstay.sql.function.StrictArguments.int4;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.InetText;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Functions of inet and cidr: the parts of an address, and subnet containment.
public final class NetworkFunctions {

    private NetworkFunctions() {}

    static Inet inet(@Nullable Object value) {
        return (Inet) Objects.requireNonNull(value);
    }

    public static void register(Builtins builtins) {
        ComparisonFunctions.add(
                builtins, "network_", "", "network_cmp", (a, b) -> inet(a).compareTo(inet(b)));
        builtins.two("network_larger", (_, a, b) -> inet(a).compareTo(inet(b)) > 0 ? a : b)
                .two("network_smaller", (_, a, b) -> inet(a).compareTo(inet(b)) < 0 ? a : b)
                .one("network_host", (_, a) -> InetText.host(inet(a)))
                .one("network_show", (_, a) -> InetText.host(inet(a)) + "/" + inet(a).bits())
                .one("network_masklen", (_, a) -> inet(a).bits())
                .one("network_family", (_, a) -> inet(a).maxBits() == 32 ? 4 : 6)
                .one("inet_abbrev", (call, a) -> call.format(call.argumentType(0), inet(a)))
                .one("cidr_abbrev", (_, a) -> abbreviated(inet(a)))
                .one("inet_to_cidr", (_, a) -> masked(inet(a), inet(a).bits(), false))
                .two("inet_set_masklen", (_, a, b) -> withBits(inet(a), int4(b), false))
                .two("cidr_set_masklen", (_, a, b) -> withBits(inet(a), int4(b), true));
        registerMasks(builtins);
        registerSubnets(builtins);
        AddressArithmetic.register(builtins);
        HardwareAddresses.register(builtins);
    }

    /// Formats a network without the bytes after its mask, such as `10.1/16`.
    private static String abbreviated(Inet value) {
        var host = InetText.host(value);
        int kept = Math.max(1, (value.bits() + 7) / 8);
        if (value.maxBits() == 32) {
            int end = -1;
            for (int i = 0; i < kept; i++) {
                end = host.indexOf('.', end + 1);
                end = end < 0 ? host.length() : end;
            }
            return host.substring(0, end) + "/" + value.bits();
        }
        boolean isCut = host.endsWith("::") && host.length() > 2;
        return (isCut ? host.substring(0, host.length() - 2) : host) + "/" + value.bits();
    }

    private static void registerMasks(Builtins builtins) {
        builtins.one("network_network", (_, a) -> masked(inet(a), inet(a).bits(), false))
                .one("network_broadcast", (_, a) -> masked(inet(a), inet(a).bits(), true))
                .one("network_netmask", (_, a) -> mask(inet(a), true))
                .one("network_hostmask", (_, a) -> mask(inet(a), false));
    }

    /// Returns the address with all bits after the first `bits` cleared, or set if `isSet`.
    private static Inet masked(Inet value, int bits, boolean isSet) {
        byte[] address = value.address().clone();
        for (int i = bits; i < value.maxBits(); i++) {
            int bit = 0x80 >> (i & 7);
            address[i >> 3] = (byte) (isSet ? address[i >> 3] | bit : address[i >> 3] & ~bit);
        }
        return new Inet(address, bits);
    }

    private static Inet mask(Inet value, boolean isOfNetwork) {
        byte[] address = new byte[value.address().length];
        for (int i = 0; i < value.maxBits(); i++) {
            if (i < value.bits() == isOfNetwork) {
                address[i >> 3] |= (byte) (0x80 >> (i & 7));
            }
        }
        return new Inet(address, value.maxBits());
    }

    private static Inet withBits(Inet value, int wanted, boolean isCidr) {
        int bits = wanted == -1 ? value.maxBits() : wanted;
        if (bits < 0 || bits > value.maxBits()) {
            throw SqlErrors.invalidParameter("invalid mask length: " + bits);
        }
        return isCidr ? masked(value, bits, false) : new Inet(value.address(), bits);
    }

    private static void registerSubnets(Builtins builtins) {
        builtins.two("network_sub", (_, a, b) -> contains(inet(b), inet(a), 1))
                .two("network_subeq", (_, a, b) -> contains(inet(b), inet(a), 0))
                .two("network_sup", (_, a, b) -> contains(inet(a), inet(b), 1))
                .two("network_supeq", (_, a, b) -> contains(inet(a), inet(b), 0))
                .two("network_overlap", (_, a, b) -> overlap(inet(a), inet(b)))
                .two("inet_same_family", (_, a, b) -> isSameFamily(inet(a), inet(b)))
                .two("inet_merge", (_, a, b) -> merge(inet(a), inet(b)));
    }

    private static boolean isSameFamily(Inet a, Inet b) {
        return a.maxBits() == b.maxBits();
    }

    /// Returns true if `part` lies within `whole` and its mask is at least `more` bits longer.
    private static boolean contains(Inet whole, Inet part, int more) {
        return isSameFamily(whole, part)
                && part.bits() >= whole.bits() + more
                && whole.commonBits(part, whole.bits()) == whole.bits();
    }

    private static boolean overlap(Inet a, Inet b) {
        int shared = Math.min(a.bits(), b.bits());
        return isSameFamily(a, b) && a.commonBits(b, shared) == shared;
    }

    private static Inet merge(Inet a, Inet b) {
        if (!isSameFamily(a, b)) {
            throw SqlErrors.invalidParameter("cannot merge addresses from different families");
        }
        return masked(a, a.commonBits(b, Math.min(a.bits(), b.bits())), false);
    }
}
