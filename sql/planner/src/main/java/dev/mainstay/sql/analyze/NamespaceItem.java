package dev.mainstay.sql.analyze;

import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.sql.query.RangeEntry;
import java.util.List;

/// A range table entry with the names by which it is visible. PostgreSQL: `ParseNamespaceItem`.
///
/// @param alias the name that qualifies its columns
/// @param entry its index in the range table, from 1
/// @param relation the table's oid if `schema.table` finds the item, which an alias prevents; else
///   0
/// @param columns the column behind each of the `names`
/// @param isTableVisible whether `alias.column` finds the item
/// @param areColumnsVisible whether an unqualified column name finds the item
/// @param isLateralOnly whether only LATERAL items may refer to it for now
/// @param isLateralAllowed false if the join type forbids even that
@Copyable
record NamespaceItem(
        String alias,
        int entry,
        RangeEntry range,
        int relation,
        List<String> names,
        List<Column> columns,
        boolean isTableVisible,
        boolean areColumnsVisible,
        boolean isLateralOnly,
        boolean isLateralAllowed)
        implements NamespaceItemBuilder.With {

    /// Column `attribute` of range entry `entry`.
    record Column(int entry, int attribute, int type, int typmod) {}

    NamespaceItem visible(boolean isTable, boolean areColumns) {
        return with().isTableVisible(isTable).areColumnsVisible(areColumns).build();
    }

    /// Returns the item as visible in every way, with these names for its columns.
    NamespaceItem named(List<String> aliases) {
        return new NamespaceItem(
                alias, entry, range, relation, aliases, columns, true, true, false, true);
    }

    NamespaceItem lateral(boolean isOnly, boolean isAllowed) {
        return with().isLateralOnly(isOnly).isLateralAllowed(isAllowed).build();
    }
}
