package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.plan.tree.Plan;
import dev.mainstay.sql.row.KeyDecoder;
import dev.mainstay.sql.type.PgType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The columns that a scan can read from the entries of a secondary index, without fetching rows.
/// PostgreSQL's counterpart is `index_can_return`.
///
/// @param ofIndex the index's leading columns, up to the first one whose keys cannot be decoded
/// @param ofRowKey the same for the primary key, by which each entry names its row
/// @param stored the attribute numbers of the columns beside the key
public record EntryColumns(List<Column> ofIndex, List<Column> ofRowKey, List<Integer> stored) {

    /// @param attribute the table's column, or 0 if the key holds an expression
    public record Column(int attribute, PgType type, KeyDecoder decoder, boolean isDescending) {}

    public static EntryColumns of(Relation table, Index index, CatalogView catalog) {
        return new EntryColumns(
                leading(table, index, catalog),
                leading(table, table.rowIndex(), catalog),
                index.storedColumns());
    }

    private static List<Column> leading(
            Relation table, @Nullable Index index, CatalogView catalog) {
        var columns = new ArrayList<Column>();
        for (var part : index == null ? List.<Index.Part>of() : index.parts()) {
            var type = catalog.requireBaseType(part.type());
            var decoder = KeyDecoder.of(part.collator().applyTo(type), part.keyVersion());
            if (decoder == null) {
                break;
            }
            boolean isColumn =
                    part.column() > 0
                            && catalog.requireBaseType(table.column(part.column()).type()).oid()
                                    == type.oid();
            columns.add(
                    new Column(isColumn ? part.column() : 0, type, decoder, part.isDescending()));
        }
        return columns;
    }

    /// Returns whether the entries hold a column, which is numbered as in [Plan.SeqScan].
    boolean has(int attribute) {
        return attribute == Plan.ROW_KEY
                || position(ofIndex, attribute) >= 0
                || position(ofRowKey, attribute) >= 0
                || stored.contains(attribute);
    }

    /// Returns the position of a table's column among `columns`, or -1.
    public static int position(List<Column> columns, int attribute) {
        for (int i = 0; attribute > 0 && i < columns.size(); i++) {
            if (columns.get(i).attribute() == attribute) {
                return i;
            }
        }
        return -1;
    }
}
