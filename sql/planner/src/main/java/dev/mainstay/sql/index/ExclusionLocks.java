package dev.mainstay.sql.index;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.function.BuiltInOperators;
import dev.mainstay.sql.row.KeyBuilder;
import dev.mainstay.sql.txn.lock.RowLockMode;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Inet;
import dev.mainstay.sql.type.Numeric;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRange;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import dev.mainstay.support.MessageDigests;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Chooses the locks under which a row is checked against an exclusion constraint. Part of the
/// protocol between nodes. Immutable.
///
/// **Two rows that violate the constraint always have conflicting locks.** So the later writer
/// waits for the earlier one, and then finds its row. Other rows should have no conflicting locks.
///
/// The columns that are compared by `=` name a group. Within the group one further column decides:
///
/// - For `&&`, a value is an interval of numbers. These are the leaves of a tree of *cells*, each
///   with four children. A row locks exclusively the largest cells that its interval covers, and
///   the cells above them in shared mode.
/// - For `-|-`, a row locks its lower bound on one side, and its upper bound on the other.
/// - For `<>`, a row locks the position of each bit of its value, on the side that the bit names.
///
/// Another `&&` column joins the group while it holds a single integer, as in `int4range(room,
/// room, '[]')`. Rows that differ only in the remaining columns wait for each other, but do not
/// fail.
public final class ExclusionLocks {

    /// No entry of an index begins with this byte.
    private static final int LOCK_BYTE = 0xFE;

    private static final int CELL_BITS = 2;
    private static final long MICROS_PER_MINUTE = 60_000_000;
    private static final int MINUTE_BITS = 26;
    private static final int NUMERIC_DIGITS = 6;

    /// The greatest number that can be multiplied by four.
    private static final long NUMBER_MAX = Long.MAX_VALUE / 4 - 1;

    private final List<Column> equal = new ArrayList<>();

    /// Takes the place of a cell's size in the keys that are no cells.
    private static final int NO_CELL = 0xFF;

    /// The leading bytes of a value that `<>` locks bit by bit. A digest stands for the rest.
    private static final int EXACT_BYTES = 8;

    private static final int DIGEST_BYTES = 12;

    /// The operators that can decide, the most selective first.
    private static final List<String> DECIDING = List.of("&&", "-|-", "<>");

    /// The column that decides within a group, or null.
    private final @Nullable Column deciding;

    /// The other columns with ranges of integers that are compared by `&&`.
    private final List<Column> narrowing = new ArrayList<>();

    /// @param type the type of the values; for a range or multirange, that of its bounds
    private record Column(int position, String operator, PgType type, Collator collator) {

        boolean hasIntegers() {
            return operator.equals("&&") && (type.oid() == Oids.INT4 || type.oid() == Oids.INT8);
        }

        byte[] key(Object value) {
            var sink = new KeyBuilder();
            TokenBytes.encoder(collator.applyTo(type)).write(sink, value);
            return sink.toByteArray();
        }
    }

    /// A key behind the index's prefix.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    public record Lock(byte[] key, RowLockMode mode) {}

    public ExclusionLocks(Index index, IntFunction<PgType> typeOf) {
        var others = new ArrayList<Column>();
        for (int i = 0; i < index.parts().size(); i++) {
            var part = index.parts().get(i);
            var operator = BuiltInOperators.get(index.exclusionOperators().get(i));
            var name = operator.name();
            var type =
                    operator.left() == Oids.BPCHAR || operator.left() == Oids.INET
                            ? Types.get(operator.left())
                            : TokenIndex.base(part.type(), typeOf);
            boolean isRange = (name.equals("&&") || name.equals("-|-")) && type.oid() != Oids.INET;
            (name.equals("=") ? equal : others)
                    .add(
                            new Column(
                                    i,
                                    name,
                                    isRange ? OperatorClass.rangeElement(type) : type,
                                    part.collator()));
        }
        deciding =
                others.reversed().stream()
                        .filter(column -> DECIDING.contains(column.operator))
                        .min(
                                Comparator.comparingInt((Column column) ->
                                                DECIDING.indexOf(column.operator))
                                        .thenComparing(Column::hasIntegers))
                        .orElse(null);
        others.stream()
                .filter(column -> column.hasIntegers() && !column.equals(deciding))
                .forEach(narrowing::add);
    }

    /// Returns the locks for a row's values, none of which is null. All rows have their locks in
    /// one order, so that two rows alone cannot deadlock.
    public List<Lock> of(@Nullable Object[] values) {
        var locks = new ArrayList<Lock>();
        long group = TokenBytes.HASH_SEED;
        for (var column : equal) {
            group =
                    TokenBytes.hash(
                            group, column.key(Objects.requireNonNull(values[column.position])));
        }
        group = narrowing.isEmpty() ? group : narrowed(group, values, locks);
        if (deciding == null) {
            locks.add(lock(group, 0, Long.SIZE, RowLockMode.UPDATE));
            return locks;
        }
        var value = Objects.requireNonNull(values[deciding.position]);
        switch (deciding.operator) {
            case "&&" -> add(group, Long.MIN_VALUE, Long.SIZE, edges(value, deciding.type), locks);
            case "<>" -> addBits(group, deciding.key(value), locks);
            default -> {
                var ordinals = new RangeTokenizer(deciding.type);
                for (var range : RangeTokenizer.ranges(value)) {
                    locks.add(
                            lock(
                                    group,
                                    ordinals.ordinal(range.lower()),
                                    0,
                                    RowLockMode.FIRST_SIDE));
                    locks.add(
                            lock(
                                    group,
                                    ordinals.ordinal(range.upper()),
                                    0,
                                    RowLockMode.SECOND_SIDE));
                }
            }
        }
        return locks;
    }

    /// Returns a smaller group if each narrowing column has a single integer. Adds a lock by which
    /// such rows conflict with all rows that stay in the whole group.
    private long narrowed(long group, @Nullable Object[] values, List<Lock> to) {
        long smaller = group;
        for (var column : narrowing) {
            var ranges = RangeTokenizer.ranges(Objects.requireNonNull(values[column.position]));
            if (!(ranges.size() == 1
                    && !ranges.getFirst().upper().isInclusive()
                    && ranges.getFirst().lower().value() instanceof Number lower
                    && ranges.getFirst().upper().value() instanceof Number upper
                    && lower.longValue() + 1 == upper.longValue())) {
                to.add(lock(group, 0, NO_CELL, RowLockMode.SECOND_SIDE));
                return group;
            }
            smaller = TokenBytes.hash(smaller, column.key(lower));
        }
        to.add(lock(group, 0, NO_CELL, RowLockMode.FIRST_SIDE));
        return smaller;
    }

    /// No key is a prefix of another, so different keys differ in a bit that both have.
    private static void addBits(long group, byte[] key, List<Lock> to) {
        var bits = key;
        if (key.length > EXACT_BYTES) {
            bits =
                    TokenBytes.concat(
                            Arrays.copyOf(key, EXACT_BYTES),
                            Arrays.copyOf(MessageDigests.sha256().digest(key), DIGEST_BYTES));
        }
        for (int i = 0; i < bits.length * Byte.SIZE; i++) {
            boolean isSet = ((bits[i / Byte.SIZE] >> (i % Byte.SIZE)) & 1) != 0;
            to.add(lock(group, i, 0, isSet ? RowLockMode.FIRST_SIDE : RowLockMode.SECOND_SIDE));
        }
    }

    private static Lock lock(long group, long first, int bits, RowLockMode mode) {
        return new Lock(
                new KeyBuilder().int1(LOCK_BYTE).int8(group).int8(first).int1(bits).toByteArray(),
                mode);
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
                to.add(lock(group, first, bits, RowLockMode.UPDATE));
                return;
            }
            if (edges.get(i) <= last && edges.get(i + 1) >= first) {
                within.addAll(edges.subList(i, i + 2));
            }
        }
        if (!within.isEmpty()) {
            to.add(lock(group, first, bits, RowLockMode.KEY_SHARE));
            for (long child = 0; child < 1 << CELL_BITS; child++) {
                add(group, first + (child << (bits - CELL_BITS)), bits - CELL_BITS, within, to);
            }
        }
    }

    private static List<Long> edges(Object value, PgType type) {
        var edges = new ArrayList<Long>();
        if (value instanceof Inet inet) {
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
                edges.add(edge(bound, type));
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
            // Only a user's range type has other forms than the canonical `[a,b)`.
            case Oids.INT8 -> (Long) value - (bound.isLower() || bound.isInclusive() ? 0 : 1);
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
