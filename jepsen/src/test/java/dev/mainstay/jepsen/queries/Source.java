package dev.mainstay.jepsen.queries;

import java.util.List;
import java.util.stream.Stream;

/// An item of FROM.
///
/// @param identity columns whose values differ between any two rows that are not alike
/// @param indexes the indexes of its tables, with qualified names
record Source(String sql, List<Column> columns, List<Column> identity, List<Table.Index> indexes) {

    static Source of(Table table, String alias) {
        var indexes =
                table.indexes.stream()
                        .map(index ->
                                new Table.Index(
                                        index.keys().stream().map(key -> key.of(alias)).toList(),
                                        index.predicate().replace("@.", alias + "."),
                                        index.isUnique()))
                        .toList();
        return new Source(
                table.name + " " + alias,
                table.columnsAs(alias),
                List.of(Table.ID.of(alias)),
                indexes);
    }

    static Source derived(String sql, List<Column> columns) {
        return new Source(sql, columns, columns, List.of());
    }

    /// Returns false if the ids of tables tell all rows apart.
    boolean mayHaveRowsAlike() {
        return identity.stream().anyMatch(column -> !column.sql().endsWith(".id"));
    }

    Source join(String joined, Source right) {
        return new Source(
                joined,
                concat(columns, right.columns),
                concat(identity, right.identity),
                concat(indexes, right.indexes));
    }

    static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
