package dev.mainstay.sql.routine;

import dev.mainstay.sql.error.Interrupts;
import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.RowColumn;
import dev.mainstay.sql.kind.TypeKind;
import dev.mainstay.sql.type.NamedTypes;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The queries and the result of one call of a `tablefunc` function. As in PostgreSQL, values pass
/// from a query to the result as text.
final class TablefuncCall {

    private final RoutineHost host;
    private final RoutineResults results;
    private final NamedTypes shape;

    /// The positions of the result's columns in `shape`, which also has dropped columns.
    private final int[] live;

    /// Gets a row of a query, with the oids of its types.
    interface Reader {
        void accept(List<Integer> types, @Nullable String[] row);
    }

    TablefuncCall(RoutineHost host, RoutineResults results) {
        var row = results.row();
        if (row == null) {
            throw SqlErrors.notSupported(
                    "function returning record called in context that cannot accept type record");
        }
        this.host = host;
        this.results = results;
        shape = row;
        live = IntStream.range(0, row.size()).filter(i -> row.get(i).oid() != Oids.VOID).toArray();
    }

    int width() {
        return live.length;
    }

    int type(int column) {
        return FunctionQuery.baseOid(shape.get(live[column]));
    }

    void read(String sql, Reader reader) {
        var columns = new ArrayList<RowColumn>();
        var types = new ArrayList<Integer>();
        FunctionQuery.run(
                host,
                sql,
                header -> {
                    columns.addAll(header);
                    header.forEach(column -> types.add(FunctionQuery.baseOid(column.type())));
                },
                row -> reader.accept(types, texts(columns, row)));
    }

    private @Nullable String[] texts(List<RowColumn> columns, @Nullable Object[] row) {
        @Nullable String[] texts = new @Nullable String[columns.size()];
        for (int i = 0; i < texts.length; i++) {
            var value = row[i];
            texts[i] =
                    value == null
                            ? null
                            : columns.get(i).type().codec().format(value, host.env().formats());
        }
        return texts;
    }

    /// Adds the first [#width] texts to the result as a row.
    void add(@Nullable String[] texts) {
        Interrupts.check();
        var formats = host.env().formats();
        @Nullable Object[] fields = new @Nullable Object[shape.size()];
        for (int i = 0; i < live.length; i++) {
            var text = texts[i];
            var type = shape.get(live[i]);
            if (text != null) {
                fields[live[i]] = type.codec().parse(text, shape.typmod(live[i]), formats);
            } else if (type.kind() == TypeKind.DOMAIN) {
                formats.names().checkDomain(type.oid(), null);
            }
        }
        results.add(new PgRecord(results.type, shape, fields));
    }
}
