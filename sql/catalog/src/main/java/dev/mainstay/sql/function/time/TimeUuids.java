package dev.mainstay.sql.function.time;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.time.Timestamps;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Makes UUIDs of version 7, which begin with the time, and reads the version and the time of a
/// UUID (RFC 9562).
final class TimeUuids {

    /// The 12 bits behind the version hold a fraction of the millisecond.
    private static final int FRACTION_BITS = 12;

    private static final long FRACTION = (1 << FRACTION_BITS) - 1;
    private static final int RFC_VARIANT = 2;

    /// The microseconds from 1582-10-15, where the time of version 1 begins, to 1970.
    private static final long GREGORIAN_MICROS = 12_219_292_800_000_000L;

    /// The last tick, so that the UUIDs of a node ascend even if its clock steps back.
    private static final AtomicLong LAST = new AtomicLong();

    private TimeUuids() {}

    static void register(Builtins builtins) {
        builtins.zero("uuidv7", _ -> version7(nextTick()))
                .one(
                        "uuidv7_interval",
                        (call, a) -> {
                            long tick = nextTick();
                            long now = (tick >> FRACTION_BITS) * 1000 + Timestamps.UNIX_EPOCH;
                            long shifted =
                                    DateArithmetic.add(
                                            now,
                                            TimeArguments.interval(a),
                                            TimeArguments.zone(call));
                            return version7(shift(tick, shifted - now));
                        })
                .one(
                        "uuid_extract_version",
                        (_, a) ->
                                uuid(a).variant() == RFC_VARIANT
                                        ? (Object) (short) uuid(a).version()
                                        : null)
                .one("uuid_extract_timestamp", (_, a) -> timestamp(uuid(a)));
    }

    private static UUID uuid(@Nullable Object value) {
        return (UUID) Objects.requireNonNull(value);
    }

    /// Returns the time since 1970 in 4096ths of a millisecond.
    private static long nextTick() {
        long now = ticks(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
        return LAST.updateAndGet(last -> Math.max(last + 1, now));
    }

    private static long ticks(long micros) {
        return (Math.floorDiv(micros, 1000) << FRACTION_BITS)
                + ((long) Math.floorMod(micros, 1000) << FRACTION_BITS) / 1000;
    }

    private static long shift(long tick, long micros) {
        long millis = (tick >> FRACTION_BITS) + micros / 1000;
        if (millis < 0 || millis >= 1L << 48) {
            throw SqlErrors.datetimeOverflow("timestamp out of range for UUID version 7");
        }
        return tick + ticks(micros);
    }

    private static UUID version7(long tick) {
        long high = ((tick >> FRACTION_BITS) << 16) | 0x7000 | (tick & FRACTION);
        return new UUID(high, UUID.randomUUID().getLeastSignificantBits());
    }

    private static @Nullable Object timestamp(UUID uuid) {
        if (uuid.variant() != RFC_VARIANT) {
            return null;
        }
        return switch (uuid.version()) {
            case 1 -> uuid.timestamp() / 10 - GREGORIAN_MICROS + Timestamps.UNIX_EPOCH;
            case 7 -> (uuid.getMostSignificantBits() >>> 16) * 1000 + Timestamps.UNIX_EPOCH;
            default -> null;
        };
    }
}
