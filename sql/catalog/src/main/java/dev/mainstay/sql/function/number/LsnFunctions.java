package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.int8;
import static dev.mainstay.sql.function.StrictArguments.numeric;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.Fn;
import dev.mainstay.sql.type.Numeric;
import java.math.BigInteger;

/// Byte arithmetic on pg_lsn, and the larger and smaller of two pg_lsn or xid8 values.
public final class LsnFunctions {

    private static final BigInteger RANGE = BigInteger.ONE.shiftLeft(64);

    private LsnFunctions() {}

    public static void register(Builtins builtins) {
        Fn.Two difference = (_, a, b) -> number(int8(a)).subtract(number(int8(b)));
        builtins.two("pg_lsn_mi", difference)
                .two("pg_wal_lsn_diff", difference)
                .two("pg_lsn_pli", (_, a, b) -> add(int8(a), numeric(b), "add"))
                .two("#5023", (_, a, b) -> add(int8(b), numeric(a), "add"))
                .two("pg_lsn_mii", (_, a, b) -> add(int8(a), numeric(b).negate(), "subtract"))
                .one("numeric_pg_lsn", (_, a) -> position(numeric(a)));
        for (var type : new String[] {"pg_lsn", "xid8"}) {
            builtins.two(type + "_larger", (_, a, b) -> isGreater(int8(a), int8(b)) ? a : b)
                    .two(type + "_smaller", (_, a, b) -> isGreater(int8(b), int8(a)) ? a : b);
        }
    }

    private static boolean isGreater(long a, long b) {
        return Long.compareUnsigned(a, b) > 0;
    }

    private static Numeric number(long position) {
        var signed = BigInteger.valueOf(position);
        return Numeric.of(position < 0 ? signed.add(RANGE) : signed, 0);
    }

    private static long add(long position, Numeric bytes, String verb) {
        if (bytes.isNaN()) {
            throw SqlErrors.notSupported(
                    "cannot %s NaN %s pg_lsn".formatted(verb, verb.equals("add") ? "to" : "from"));
        }
        return position(number(position).add(bytes));
    }

    private static long position(Numeric value) {
        if (!value.isFinite()) {
            throw SqlErrors.notSupported(
                    "cannot convert " + (value.isNaN() ? "NaN" : "infinity") + " to pg_lsn");
        }
        var whole = value.round(0).unscaled();
        if (whole.signum() < 0 || whole.bitLength() > 64) {
            throw SqlErrors.invalidParameter("pg_lsn out of range");
        }
        return whole.longValue();
    }
}
