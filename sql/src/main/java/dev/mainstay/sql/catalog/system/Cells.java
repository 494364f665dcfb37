package dev.mainstay.sql.catalog.system;

import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.PgType;
import dev.mainstay.sql.type.Types;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Fills a row from left to right, each value as its column's type wants it.
final class Cells {

    private static final int[] FROM_ZERO = {0};

    private final @Nullable Object[] row;
    private int size;

    Cells(int columns) {
        row = new @Nullable Object[columns];
    }

    private Cells add(@Nullable Object value) {
        row[size++] = value;
        return this;
    }

    /// For oid, the reg* types and xid.
    Cells oid(int value) {
        return add(Integer.toUnsignedLong(value));
    }

    /// For text, name and the like.
    Cells text(@Nullable String value) {
        return add(value);
    }

    /// For "char"; 0 is the empty one.
    Cells letter(char value) {
        return add(value == 0 ? "" : String.valueOf(value));
    }

    Cells flag(boolean value) {
        return add(value);
    }

    Cells int2(int value) {
        return add((short) value);
    }

    Cells int4(int value) {
        return add(value);
    }

    Cells int8(long value) {
        return add(value);
    }

    Cells real(float value) {
        return add(value);
    }

    Cells value(@Nullable Object value) {
        return add(value);
    }

    Cells nulls(int count) {
        size += count;
        return this;
    }

    /// Null where there is none.
    Cells int2Array(Collection<Integer> values) {
        return values.isEmpty() ? nulls(1) : add(array(Oids.INT2, values, Integer::shortValue));
    }

    Cells oidArray(Collection<Integer> values) {
        return values.isEmpty() ? nulls(1) : add(array(Oids.OID, values, Integer::toUnsignedLong));
    }

    Cells textArray(Collection<String> values) {
        return values.isEmpty() ? nulls(1) : add(array(Oids.TEXT, values, value -> value));
    }

    /// For anyarray: values of `type`, given as the catalog stores them. Null if there are none.
    Cells anyArray(@Nullable PgType type, Collection<String> texts) {
        if (type == null || texts.isEmpty()) {
            return nulls(1);
        }
        return add(
                PgArray.of(
                        type,
                        values(texts, text -> type.codec().parse(text, -1, Formats.DEFAULT))));
    }

    Cells int2Vector(List<Integer> values) {
        return add(vector(Oids.INT2, values, Integer::shortValue));
    }

    Cells oidVector(List<Integer> values) {
        return add(vector(Oids.OID, values, Integer::toUnsignedLong));
    }

    static <T> PgArray array(int element, Collection<T> values, Function<T, Object> convert) {
        return PgArray.of(Types.get(element), values(values, convert));
    }

    /// Vectors count from 0.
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

    @Nullable Object[] end() {
        assert size == row.length : size + " of " + row.length + " columns";
        return row;
    }
}
