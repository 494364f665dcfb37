package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Estimates a table's rows from its size on disk, if ANALYZE never ran or the table has grown a
/// lot since. PostgreSQL's counterpart is `estimate_rel_size`.
public final class SizedStatistics implements Statistics {

    /// The overhead of a stored row.
    private static final int ROW_BYTES = 40;

    /// An estimate by size may be off by this factor.
    private static final double ERROR_FACTOR = 3;

    private final Statistics analyzed;
    private final CatalogView catalog;
    private final ToLongFunction<Relation> bytes;

    /// @param bytes returns a table's size on disk
    public SizedStatistics(
            Statistics analyzed, CatalogView catalog, ToLongFunction<Relation> bytes) {
        this.analyzed = analyzed;
        this.catalog = catalog;
        this.bytes = bytes;
    }

    @Override
    public @Nullable Table table(int oid) {
        var known = analyzed.table(oid);
        var relation = catalog.relation(oid);
        if (relation == null || SystemTableEstimates.isComputed(relation)) {
            return known;
        }
        double width = ROW_BYTES;
        for (var column : relation.columns()) {
            width += column.isDropped() ? 0 : Costs.width(column.type(), column.typmod());
        }
        double rows = bytes.applyAsLong(relation) / width;
        if (known == null) {
            // A plan outlives the first rows: a small table may be a large one soon.
            return rows > ColumnEstimates.DEFAULT_ROWS ? new Table(rows, List.of()) : null;
        }
        return rows > ERROR_FACTOR * known.rows() ? new Table(rows, known.columns()) : known;
    }
}
