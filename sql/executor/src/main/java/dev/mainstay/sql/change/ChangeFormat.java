package dev.mainstay.sql.change;

import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Column;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.row.LargeValue;
import dev.mainstay.sql.table.layout.TableLayout;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import dev.mainstay.sql.type.Types;
import dev.mainstay.statemachine.mvcc.Key;
import dev.mainstay.statemachine.mvcc.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Formats the rows of one version of a table for `ha.changes`: values as text, in the same form
/// for every session.
final class ChangeFormat {

    final TableFilter.Name name;

    /// The names of the primary key's columns.
    final PgArray key;

    /// The names of all stored columns, and of their types.
    final PgArray columns;

    final PgArray types;

    private final TableLayout layout;
    private final Formats formats;
    private final int[] numbers;

    ChangeFormat(TableLayout layout, CatalogView catalog) {
        this.layout = layout;
        var table = layout.table();
        name = TableFilter.Name.of(table, catalog);
        var names = new RegTypeNames(catalog);
        formats = Formats.DEFAULT.withNames(names);
        var present =
                table.columns().stream()
                        .filter(column -> !column.isDropped() && !column.isVirtual())
                        .toList();
        numbers = present.stream().mapToInt(Column::number).toArray();
        columns = texts(present.stream().map(Column::name).toArray());
        types =
                texts(
                        present.stream()
                                .map(column -> names.name(Oids.REGTYPE, column.type()))
                                .toArray());
        key = texts(key(table).toArray());
    }

    private static List<Object> key(Relation table) {
        var found = new ArrayList<Object>();
        for (var index : table.indexes()) {
            if (index.isPrimary()) {
                index.parts().forEach(part -> found.add(table.column(part.column()).name()));
            }
        }
        return found;
    }

    private static PgArray texts(@Nullable Object... texts) {
        return PgArray.of(Types.get(Oids.TEXT), texts);
    }

    Relation table() {
        return layout.table();
    }

    /// Returns a row's values in the order of [#columns], or null for no row.
    ///
    /// @param visible the test of row level security, or null. A hidden row counts as no row
    @Nullable PgArray values(
            Key rowKey,
            @Nullable Version row,
            LargeValue.Chunks chunks,
            @Nullable Predicate<@Nullable Object[]> visible) {
        if (row == null) {
            return null;
        }
        @Nullable Object[] all = new @Nullable Object[layout.codec().columns()];
        layout.codec().decodeAll(rowKey.bytes(), row.value(), 0, all, chunks);
        for (int number : numbers) {
            if (all[number - 1] instanceof LargeValue large) {
                all[number - 1] = large.value();
            }
        }
        if (visible != null && !visible.test(all)) {
            return null;
        }
        @Nullable Object[] shown = new @Nullable Object[numbers.length];
        for (int i = 0; i < shown.length; i++) {
            var value = all[numbers[i] - 1];
            var type = layout.types().get(numbers[i] - 1);
            shown[i] = value == null ? null : type.codec().format(value, formats);
        }
        return texts(shown);
    }
}
