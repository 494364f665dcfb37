package dev.mainstay.jepsen.queries;

import java.util.ArrayList;
import java.util.List;

/// What the generator knows of a table. Every table has a column `id`, whose values are unique even
/// where no constraint says so. Names in expressions are written `@.name`.
final class Table {

    /// @param predicate empty unless the index is partial
    record Index(List<Column> keys, String predicate, boolean isUnique) {}

    static final Column ID = new Column("@.id", SqlType.INT4);

    final String name;
    final List<Column> columns = new ArrayList<>();
    final List<Index> indexes = new ArrayList<>();

    /// An estimate, which keeps joins small.
    int rows;

    Table(String name, int rows) {
        this.name = name;
        this.rows = rows;
    }

    List<Column> columnsAndId() {
        var all = new ArrayList<>(columns);
        all.add(ID);
        return all;
    }

    List<Column> columnsAs(String alias) {
        return columnsAndId().stream().map(column -> column.of(alias)).toList();
    }

    /// Forgets the indexes that name a column.
    void forgetIndexes(Column column) {
        indexes.removeIf(index -> index.toString().contains(column.sql()));
    }
}
