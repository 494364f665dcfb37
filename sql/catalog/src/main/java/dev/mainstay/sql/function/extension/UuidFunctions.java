package dev.mainstay.sql.function.extension;

import static dev.mainstay.sql.function.StrictArguments.text;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.support.MessageDigests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// `uuid-ossp`: UUIDs of all versions of RFC 4122.
public final class UuidFunctions {

    private static final int VERSION_SHIFT = 12;
    private static final long VARIANT = 0x8000_0000_0000_0000L;
    private static final long VARIANT_BITS = 0x3FFF_FFFF_FFFF_FFFFL;
    private static final long MULTICAST = 0x0100_0000_0000L;
    private static final int NODE_BITS = 48;

    /// The epoch of version 1 UUIDs, which count in steps of 100 ns.
    private static final Instant GREGORIAN = Instant.parse("1582-10-15T00:00:00Z");

    /// A random node id for this process. A real MAC address would reveal where it runs.
    private static final long NODE = new SecureRandom().nextLong();

    private static final AtomicLong LAST = new AtomicLong();

    private UuidFunctions() {}

    public static void register(Builtins builtins) {
        builtins.zero("uuid_nil", _ -> new UUID(0, 0))
                .zero("uuid_ns_dns", _ -> namespace(0))
                .zero("uuid_ns_url", _ -> namespace(1))
                .zero("uuid_ns_oid", _ -> namespace(2))
                .zero("uuid_ns_x500", _ -> namespace(4))
                .zero("uuid_generate_v1", _ -> byTime(NODE))
                .zero("uuid_generate_v1mc", _ -> byTime(new SecureRandom().nextLong()))
                .two("uuid_generate_v3", (_, a, b) -> byName("MD5", 3, a, text(b)))
                .zero("uuid_generate_v4", _ -> UUID.randomUUID())
                .two("uuid_generate_v5", (_, a, b) -> byName("SHA-1", 5, a, text(b)));
    }

    private static UUID namespace(int number) {
        return new UUID(0x6BA7_B810_9DAD_11D1L + ((long) number << 32), 0x80B4_00C0_4FD4_30C8L);
    }

    private static UUID byTime(long node) {
        long now = ChronoUnit.MICROS.between(GREGORIAN, Instant.now()) * 10;
        long time = LAST.updateAndGet(last -> Math.max(last + 1, now));
        long high =
                (time << 32)
                        | (((time >>> 32) & 0xFFFF) << 16)
                        | (1 << VERSION_SHIFT)
                        | (time >>> 48);
        long sequence = (NODE >>> NODE_BITS << NODE_BITS) & VARIANT_BITS;
        long address = (node & ((1L << NODE_BITS) - 1)) | MULTICAST;
        return new UUID(high, VARIANT | sequence | address);
    }

    private static UUID byName(
            String algorithm, int version, @Nullable Object namespace, String name) {
        var space = (UUID) namespace;
        if (space == null) {
            throw new IllegalArgumentException("a strict function got NULL");
        }
        var text = name.getBytes(StandardCharsets.UTF_8);
        var bytes =
                ByteBuffer.allocate(2 * Long.BYTES + text.length)
                        .putLong(space.getMostSignificantBits())
                        .putLong(space.getLeastSignificantBits())
                        .put(text)
                        .array();
        var digest = ByteBuffer.wrap(MessageDigests.digest(algorithm, bytes));
        long high =
                (digest.getLong() & ~(0xFL << VERSION_SHIFT)) | ((long) version << VERSION_SHIFT);
        return new UUID(high, (digest.getLong() & VARIANT_BITS) | VARIANT);
    }
}
