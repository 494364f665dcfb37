package dev.mainstay.client;

import java.lang.invoke.MethodType;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An immutable row, whose values are accessed by column name or position.
///
/// Values have the classes that PostgreSQL's driver uses: `Boolean`, `Integer` (also for smallint),
/// `Long`, `Float`, `Double`, `BigDecimal`, `String`, `byte[]` and `UUID`. Dates and times are
/// `LocalDate`, `LocalTime`, `LocalDateTime`, and `OffsetDateTime` in UTC. All other types are
/// `String`s in SQL's text format.
public final class SqlRow {

    private final List<String> columns;
    private final List<String> types;
    private final @Nullable String[] values;

    /// @param types the types' names, such as `timestamp with time zone`
    SqlRow(List<String> columns, List<String> types, @Nullable String[] values) {
        this.columns = columns;
        this.types = types;
        this.values = values;
    }

    /// Returns a row with only the given columns.
    SqlRow only(List<String> wanted) {
        var itsTypes = new ArrayList<String>();
        @Nullable String[] itsValues = new @Nullable String[wanted.size()];
        for (var column : wanted) {
            itsValues[itsTypes.size()] = text(column);
            itsTypes.add(types.get(indexOf(column)));
        }
        return new SqlRow(wanted, itsTypes, itsValues);
    }

    public List<String> columns() {
        return columns;
    }

    /// Returns a column's value, or null for NULL.
    ///
    /// @throws IllegalArgumentException if there is no such column
    public @Nullable Object get(String column) {
        return get(indexOf(column));
    }

    /// Like [#get(String)], for the column at a position from 0.
    public @Nullable Object get(int index) {
        var text = values[index];
        return text == null ? null : SqlValues.read(types.get(index), text);
    }

    /// Returns a column's value as a `type`, or null for NULL. An integer can be read as an
    /// `Integer` or a `Long` if it fits, and a `timestamptz` as an `Instant`.
    ///
    /// @throws ClassCastException if the value has another class
    public <T> @Nullable T get(String column, Class<T> type) {
        return get(indexOf(column), type);
    }

    public <T> @Nullable T get(int index, Class<T> type) {
        @SuppressWarnings("unchecked") // `int.class` is a `Class<Integer>`, and so on.
        var boxed = (Class<T>) MethodType.methodType(type).wrap().returnType();
        var value = converted(get(index), boxed);
        if (value != null && !boxed.isInstance(value)) {
            throw new ClassCastException(
                    "the column %s of type %s holds a %s, which cannot be read as %s"
                            .formatted(
                                    columns.get(index),
                                    types.get(index),
                                    value.getClass().getSimpleName(),
                                    type.getSimpleName()));
        }
        return boxed.cast(value);
    }

    private static @Nullable Object converted(@Nullable Object value, Class<?> type) {
        if (type == Long.class && value instanceof Integer number) {
            return number.longValue();
        }
        if (type == Integer.class && value instanceof Long number && number == number.intValue()) {
            return number.intValue();
        }
        return type == Instant.class && value instanceof OffsetDateTime time
                ? time.toInstant()
                : value;
    }

    public @Nullable String text(int index) {
        return values[index];
    }

    /// Returns a column's value in SQL's text format, or null for NULL.
    public @Nullable String text(String column) {
        return values[indexOf(column)];
    }

    private int indexOf(String column) {
        int index = columns.indexOf(column);
        if (index < 0) {
            throw new IllegalArgumentException("no column " + column + " among " + columns);
        }
        return index;
    }

    /// Returns all values by column name, in column order.
    public Map<String, @Nullable Object> toMap() {
        var map = new LinkedHashMap<String, @Nullable Object>();
        columns.forEach(column -> map.put(column, get(column)));
        return Collections.unmodifiableMap(map);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SqlRow row
                && columns.equals(row.columns)
                && types.equals(row.types)
                && java.util.Arrays.equals(values, row.values);
    }

    @Override
    public int hashCode() {
        return java.util.Arrays.hashCode(values);
    }

    @Override
    public String toString() {
        var text = new StringBuilder("{");
        for (int i = 0; i < values.length; i++) {
            text.append(i == 0 ? "" : ", ").append(columns.get(i)).append('=').append(values[i]);
        }
        return text.append('}').toString();
    }
}
