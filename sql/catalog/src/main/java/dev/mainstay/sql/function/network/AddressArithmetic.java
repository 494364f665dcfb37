package dev.mainstay.sql.function.network;

import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.network.NetworkFunctions.inet;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.Inet;
import java.math.BigInteger;

/// Bitwise operators and arithmetic on IP addresses.
final class AddressArithmetic {

    private AddressArithmetic() {}

    @FunctionalInterface
    private interface Logic {
        int apply(int a, int b);
    }

    static void register(Builtins builtins) {
        builtins.one("inetnot", (_, a) -> combine("NOT", inet(a), inet(a), (x, _) -> ~x))
                .two("inetand", (_, a, b) -> combine("AND", inet(a), inet(b), (x, y) -> x & y))
                .two("inetor", (_, a, b) -> combine("OR", inet(a), inet(b), (x, y) -> x | y))
                .two("inetpl", (_, a, b) -> add(inet(a), BigInteger.valueOf(int8(b))))
                .two("#2631", (_, a, b) -> add(inet(b), BigInteger.valueOf(int8(a))))
                // The smallest bigint negates to itself, as in PostgreSQL.
                .two("inetmi_int8", (_, a, b) -> add(inet(a), BigInteger.valueOf(-int8(b))))
                .two("inetmi", (_, a, b) -> distance(inet(a), inet(b)));
    }

    private static Inet combine(String name, Inet a, Inet b, Logic logic) {
        if (a.maxBits() != b.maxBits()) {
            throw SqlErrors.invalidParameter("cannot " + name + " inet values of different sizes");
        }
        byte[] address = new byte[a.address().length];
        for (int i = 0; i < address.length; i++) {
            address[i] = (byte) logic.apply(a.address()[i], b.address()[i]);
        }
        return new Inet(address, Math.max(a.bits(), b.bits()));
    }

    private static BigInteger number(Inet value) {
        return new BigInteger(1, value.address());
    }

    private static SqlException outOfRange() {
        return SqlErrors.numberOutOfRange("result is out of range");
    }

    private static Inet add(Inet value, BigInteger by) {
        var sum = number(value).add(by);
        if (sum.signum() < 0 || sum.bitLength() > value.maxBits()) {
            throw outOfRange();
        }
        byte[] address = new byte[value.address().length];
        byte[] digits = sum.toByteArray();
        int length = Math.min(digits.length, address.length);
        System.arraycopy(digits, digits.length - length, address, address.length - length, length);
        return new Inet(address, value.bits());
    }

    private static long distance(Inet a, Inet b) {
        if (a.maxBits() != b.maxBits()) {
            throw SqlErrors.invalidParameter("cannot subtract inet values of different sizes");
        }
        var difference = number(a).subtract(number(b));
        if (difference.bitLength() == 128) {
            // PostgreSQL subtracts IPv6 addresses in 128 bits, where the difference wraps around.
            difference =
                    difference.subtract(BigInteger.valueOf(difference.signum()).shiftLeft(128));
        }
        if (difference.bitLength() > 63) {
            throw outOfRange();
        }
        return difference.longValue();
    }
}
