package dev.mainstay.statemachine.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// An immutable map with one value for each column family.
final class PerFamily<T> {

    /// By the order of [ColumnFamily].
    private final List<T> values;

    PerFamily(Function<ColumnFamily, T> valueOf) {
        var list = new ArrayList<T>();
        for (var family : ColumnFamily.values()) {
            list.add(valueOf.apply(family));
        }
        values = List.copyOf(list);
    }

    // Runs on every read and write. An EnumMap would do, but its result is nullable.
    @SuppressWarnings("EnumOrdinal")
    T of(ColumnFamily family) {
        return values.get(family.ordinal());
    }

    List<T> all() {
        return values;
    }
}
