package dev.mainstay.sql.index;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.row.KeyEncoder;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Chooses the locks under which a row is checked against an exclusion constraint. Part of the
/// protocol between nodes. Immutable.
///
/// **Two rows that violate the constraint always have a lock in common that one of them takes
/// exclusively.** So the later writer waits for the earlier one, and then finds its row.
///
/// The columns that are compared by `=` name a group. Within the group, the last column that is
/// compared by `&&` is an interval of numbers. These are the leaves of a tree of *cells*, each with
/// four children. A row locks exclusively the largest cells that its interval covers, and the cells
/// above them in shared mode. So intervals conflict exactly if they overlap. The locks ignore other
/// columns: rows that differ only there wait for each other, but do not fail.
public final class ExclusionLocks {

    /// No entry of an index begins with this byte.
    private static final int LOCK_BYTE = 0xFE;

    private static final int CELL_BITS = 2;
    private static final long MICROS_PER_MINUTE = 60_000_000;
    private static final int MINUTE_BITS = 26;
    private static final int NUMERIC_DIGITS = 6;

    /// The greatest number that can be multiplied by four.
    private static final long NUMBER_MAX = Long.MAX_VALUE / 4 - 1;

    private final Map<Integer, KeyEncoder> equal = new LinkedHashMap<>();

    /// The column whose intervals are locked, or -1.
    private int intervals = -1;

    private boolean isAdjacency;

    /// The element type of the ranges in `intervals`; null for networks.
    private @Nullable PgType element;

    /// A key behind the index's prefix.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Lock(byte[] key, boolean isExclusive) {}

    public ExclusionLocks(Relation.Index index, IntFunction<PgType> typeOf) {
        for (int i = 0; i < index.parts().size(); i++) {
            var operator = BuiltInOperators.get(index.exclusionOperators().get(i));
            var type = TokenIndex.base(index.parts().get(i).type(), typeOf);
            if (operator.name().equals("=")) {
                equal.put(
                        i,
                        TokenBytes.encoder(
                                index.parts()
                                        .get(i)
                                        .collator()
                                        .applyTo(
                                                operator.left() == Oids.BPCHAR
                                                        ? Types.get(Oids.BPCHAR)
                                                        : type)));
            } else if (operator.name().equals("&&") || operator.name().equals("-|-")) {
                intervals = i;
                isAdjacency = operator.name().equals("-|-");
                element = operator.left() == Oids.INET ? null : OperatorClass.rangeElement(type);
            }
        }
    }

    /// Returns the locks for a row's values, none of which is null. All rows have their locks in
    /// one order, so that two rows alone cannot deadlock.
    public List<Lock> of(@Nullable Object[] values) {
        long group = TokenBytes.HASH_SEED;
        for (var column : equal.entrySet()) {
            group =
                    TokenBytes.hash(
                            group,
                            TokenBytes.of(
                                    column.getValue(),
                                    Objects.requireNonNull(values[column.getKey()])));
        }
        var edges =
                intervals < 0
                        ? List.of(Long.MIN_VALUE, Long.MAX_VALUE)
                        : edges(Objects.requireNonNull(values[intervals]));
        var locks = new ArrayList<Lock>();
        if (isAdjacency) {
            for (long edge : new TreeSet<>(edges)) {
                locks.add(lock(group, edge, 0, true));
            }
        } else {
            add(group, Long.MIN_VALUE, Long.SIZE, edges, locks);
        }
        return locks;
    }

    private static Lock lock(long group, long first, int bits, boolean isExclusive) {
        return new Lock(
                new KeyBuilder().int1(LOCK_BYTE).int8(group).int8(first).int1(bits).toByteArray(),
                isExclusive);
    }

    /// Adds the locks of the cell with 2^`bits` numbers from `first` on, and of the cells below it.
    ///
    /// @param edges the first and the last number of each interval, with the intervals in ascending
    ///   order
    private static void add(long group, long first, int bits, List<Long> edges, List<Lock> to) {
        Interrupts.check();
        long last = bits == Long.SIZE ? Long.MAX_VALUE : first + ((1L << bits) - 1);
        var within = new ArrayList<Long>();
        for (int i = 0; i < edges.size(); i += 2) {
            if (edges.get(i) <= first && edges.get(i + 1) >= last) {
                to.add(lock(group, first, bits, true));
                return;
            }
            if (edges.get(i) <= last && edges.get(i + 1) >= first) {
                within.addAll(edges.subList(i, i + 2));
            }
        }
        if (!within.isEmpty()) {
            to.add(lock(group, first, bits, false));
            for (long child = 0; child < 1 << CELL_BITS; child++) {
                add(group, first + (child << (bits - CELL_BITS)), bits - CELL_BITS, within, to);
            }
        }
    }

    private List<Long> edges(Object value) {
        var edges = new ArrayList<Long>();
        var type = element;
        if (type == null) {
            var inet = (Inet) value;
            for (boolean isLast : new boolean[] {false, true}) {
                var address = ByteBuffer.wrap(InetTokenizer.address(inet, inet.bits(), isLast));
                edges.add(
                        inet.maxBits() == Integer.SIZE
                                ? Integer.toUnsignedLong(address.getInt())
                                : address.getLong() ^ Long.MIN_VALUE);
            }
            return edges;
        }
        for (var range : RangeTokenizer.ranges(value)) {
            for (var bound : List.of(range.lower(), range.upper())) {
                edges.add(
                        isAdjacency ? new RangeTokenizer(type).ordinal(bound) : edge(bound, type));
            }
        }
        return edges;
    }

    /// Maps a bound to a number. Edges never descend when bounds ascend, and ranges that only touch
    /// share no number.
    private static long edge(PgRange.Bound bound, PgType type) {
        var value = bound.value();
        if (value == null) {
            return bound.isLower() ? Long.MIN_VALUE : Long.MAX_VALUE;
        }
        return switch (type.oid()) {
            case Oids.INT4, Oids.DATE -> edge((Integer) value, bound);
            // The range is in its canonical form, `[a,b)`.
            case Oids.INT8 -> (Long) value - (bound.isLower() ? 0 : 1);
            case Oids.TIMESTAMP, Oids.TIMESTAMPTZ -> {
                // Each minute is a cell, so that the usual bookings need few locks.
                long micros = Math.clamp((Long) value, -NUMBER_MAX, NUMBER_MAX);
                yield edge(
                        (Math.floorDiv(micros, MICROS_PER_MINUTE) << MINUTE_BITS)
                                + Math.floorMod(micros, MICROS_PER_MINUTE),
                        bound);
            }
            case Oids.NUMERIC -> edge((Numeric) value, bound);
            default -> new RangeTokenizer(type).ordinal(bound);
        };
    }

    private static long edge(Numeric value, PgRange.Bound bound) {
        if (!value.isFinite()) {
            return value.isNaN() || value.signum() > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        var scaled = value.toBigDecimal().movePointRight(NUMERIC_DIGITS);
        if (scaled.abs().compareTo(BigDecimal.valueOf(NUMBER_MAX)) >= 0) {
            return scaled.signum() > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        var floor = scaled.setScale(0, RoundingMode.FLOOR);
        return floor.compareTo(scaled) == 0
                ? edge(floor.longValue(), bound)
                : 4 * floor.longValue() + 2;
    }

    /// Gives each value four numbers: one for itself, and three for what lies before the next
    /// value.
    private static long edge(long value, PgRange.Bound bound) {
        if (Math.abs(value) > NUMBER_MAX) {
            return value > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        return 4 * value + (bound.isInclusive() ? 0 : bound.isLower() ? 1 : -1);
    }
}
