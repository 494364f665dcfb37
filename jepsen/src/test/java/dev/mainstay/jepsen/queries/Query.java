package dev.mainstay.jepsen.queries;

import java.util.List;
import java.util.stream.IntStream;

/// A SELECT whose columns are named `o0`, `o1` and so on.
record Query(String sql, List<SqlType> types, boolean isOrdered) {

    static Query select(List<Column> outputs, String rest, boolean isOrdered) {
        return new Query(
                "select " + list(outputs) + rest,
                outputs.stream().map(Column::type).toList(),
                isOrdered);
    }

    static String list(List<Column> outputs) {
        return String.join(
                ", ",
                IntStream.range(0, outputs.size())
                        .mapToObj(i -> outputs.get(i).sql() + " as o" + i)
                        .toList());
    }

    List<Column> columnsAs(String alias) {
        return IntStream.range(0, types.size())
                .mapToObj(i -> new Column(alias + ".o" + i, types.get(i)))
                .toList();
    }
}
