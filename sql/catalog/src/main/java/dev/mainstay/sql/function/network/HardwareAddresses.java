package dev.mainstay.sql.function.network;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.ComparisonFunctions;
import dev.mainstay.sql.type.MacCodec;

/// The functions of macaddr and macaddr8.
final class HardwareAddresses {

    private static final long SIX_BYTES = 0xFFFF_FFFF_FFFFL;
    private static final long MIDDLE = 0xFFFEL << 24;

    private HardwareAddresses() {}

    static void register(Builtins builtins) {
        register(builtins, "macaddr", SIX_BYTES);
        register(builtins, "macaddr8", -1);
        builtins.one("macaddr_trunc", (_, a) -> int8(a) & ~0xFF_FFFFL)
                .one("macaddr8_trunc", (_, a) -> int8(a) & ~0xFF_FFFF_FFFFL)
                .one("macaddr8_set7bit", (_, a) -> int8(a) | 0x02L << 56)
                .one("macaddrtomacaddr8", (_, a) -> MacCodec.widen(int8(a)))
                .one("macaddr8tomacaddr", (_, a) -> narrow(int8(a)));
    }

    private static void register(Builtins builtins, String type, long mask) {
        ComparisonFunctions.add(
                builtins,
                type + "_",
                "",
                type + "_cmp",
                (a, b) -> Long.compareUnsigned((long) a, (long) b));
        builtins.one(type + "_not", (_, a) -> ~int8(a) & mask)
                .two(type + "_and", (_, a, b) -> int8(a) & int8(b))
                .two(type + "_or", (_, a, b) -> int8(a) | int8(b));
    }

    private static long narrow(long eight) {
        if ((eight & 0xFFFFL << 24) != MIDDLE) {
            throw SqlErrors.numberOutOfRange("macaddr8 data out of range to convert to macaddr")
                    .withHint(
                            "Only addresses that have FF and FE as values in the 4th and 5th bytes"
                                    + " from the left, for example xx:xx:xx:ff:fe:xx:xx:xx, are"
                                    + " eligible to be converted from macaddr8 to macaddr.");
        }
        return (eight >>> 40) << 24 | (eight & 0xFF_FFFFL);
    }
}
