package dev.mainstay.sql.system;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Fills a row from left to right, converting each value to its column's type.
final class SystemRowBuilder {

    private static final int[] FROM_ZERO = {0};

    /// The values of `"char"`, which all cached rows share.
    private static final String[] LETTERS =
            IntStream.range(0, 128)
                    .mapToObj(c -> c == 0 ? "" : Character.toString(c))
                    .toArray(String[]::new);

    private final @Nullable Object[] row;
    private int size;

    SystemRowBuilder(int columns) {
        row = new @Nullable Object[columns];
    }

    private SystemRowBuilder add(@Nullable Object value) {
        row[size++] = value;
        return this;
    }

    /// Adds an `oid`, a `reg*` value or an `xid`.
    SystemRowBuilder oid(int value) {
        return add(Integer.toUnsignedLong(value));
    }

    /// Adds a `text` or `name`.
    SystemRowBuilder text(@Nullable String value) {
        return add(value);
    }

    /// Adds a `"char"`; 0 is the empty one.
    SystemRowBuilder letter(char value) {
        return add(value < LETTERS.length ? LETTERS[value] : String.valueOf(value));
    }

    SystemRowBuilder flag(boolean value) {
        return add(value);
    }

    SystemRowBuilder int2(int value) {
        return add((short) value);
    }

    SystemRowBuilder int4(int value) {
        return add(value);
    }

    SystemRowBuilder int8(long value) {
        return add(value);
    }

    SystemRowBuilder real(float value) {
        return add(value);
    }

    SystemRowBuilder value(@Nullable Object value) {
        return add(value);
    }

    SystemRowBuilder nulls(int count) {
        size += count;
        return this;
    }

    /// Adds an `int2[]`, or NULL if there are no values.
    SystemRowBuilder int2Array(Collection<Integer> values) {
        return values.isEmpty() ? nulls(1) : add(array(Oids.INT2, values, Integer::shortValue));
    }

    SystemRowBuilder oidArray(Collection<Integer> values) {
        return values.isEmpty() ? nulls(1) : add(array(Oids.OID, values, Integer::toUnsignedLong));
    }

    SystemRowBuilder textArray(Collection<String> values) {
        return values.isEmpty() ? nulls(1) : add(array(Oids.TEXT, values, value -> value));
    }

    /// Adds an `anyarray` of `type`, parsed from the catalog's texts, or NULL if there are none.
    SystemRowBuilder anyArray(@Nullable PgType type, Collection<String> texts) {
        if (type == null || texts.isEmpty()) {
            return nulls(1);
        }
        return add(
                PgArray.of(
                        type,
                        values(texts, text -> type.codec().parse(text, -1, Formats.DEFAULT))));
    }

    SystemRowBuilder int2Vector(List<Integer> values) {
        return add(vector(Oids.INT2, values, Integer::shortValue));
    }

    SystemRowBuilder oidVector(List<Integer> values) {
        return add(vector(Oids.OID, values, Integer::toUnsignedLong));
    }

    static <T> PgArray array(int element, Collection<T> values, Function<T, Object> convert) {
        return PgArray.of(Types.get(element), values(values, convert));
    }

    /// Builds a vector, whose subscripts start at 0.
    private static <T> PgArray vector(
            int element, Collection<T> values, Function<T, Object> convert) {
        PgType type = Types.get(element);
        return new PgArray(type, new int[] {values.size()}, FROM_ZERO, values(values, convert));
    }

    private static <T> @Nullable Object[] values(
            Collection<T> values, Function<T, Object> convert) {
        @Nullable Object[] converted = new @Nullable Object[values.size()];
        int at = 0;
        for (var value : values) {
            converted[at++] = convert.apply(value);
        }
        return converted;
    }

    @Nullable Object[] build() {
        assert size == row.length : size + " of " + row.length + " columns";
        return row;
    }
}
