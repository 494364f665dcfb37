package dev.mainstay.sql.type;

/// Powers of ten that fit a `long`.
final class PowersOfTen {

    static final int COUNT = 19;

    static final long[] POWERS = new long[COUNT];

    static {
        long power = 1;
        for (int i = 0; i < COUNT; i++) {
            POWERS[i] = power;
            power *= 10;
        }
    }

    private PowersOfTen() {}

    /// The number of decimal digits; 1 for 0.
    static int digits(long value) {
        long positive = Math.abs(value);
        if (positive < 0) {
            return COUNT;
        }
        int digits = 1;
        while (digits < COUNT && positive >= POWERS[digits]) {
            digits++;
        }
        return digits;
    }
}
