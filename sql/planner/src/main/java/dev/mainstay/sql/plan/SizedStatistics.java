package dev.mainstay.sql.plan;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.Relation;
import java.util.List;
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
    private final Sizes sizes;

    /// What the node knows about the present size of tables.
    public interface Sizes {

        long bytesOnDisk(Relation table);

        /// Returns the rows that the planning transaction has inserted and not yet committed.
        long ownRows(Relation table);

        /// Learns the number of rows that the plan assumes.
        void assume(Relation table, double rows);
    }

    public SizedStatistics(Statistics analyzed, CatalogView catalog, Sizes sizes) {
        this.analyzed = analyzed;
        this.catalog = catalog;
        this.sizes = sizes;
    }

    @Override
    public @Nullable Table table(int oid) {
        var known = analyzed.table(oid);
        var relation = catalog.relation(oid);
        if (relation == null || SystemTableEstimates.isComputed(relation)) {
            return known;
        }
        var sized = sized(relation, known);
        sizes.assume(relation, sized == null ? ColumnEstimates.DEFAULT_ROWS : sized.rows());
        return sized;
    }

    /// Returns `known`, or an estimate by size if that is much larger.
    public @Nullable Table sized(Relation relation, @Nullable Table known) {
        double width = ROW_BYTES;
        for (var column : relation.columns()) {
            width += column.isDropped() ? 0 : Costs.width(column.type(), column.typmod());
        }
        double rows = sizes.bytesOnDisk(relation) / width + sizes.ownRows(relation);
        if (known == null) {
            // A plan outlives the first rows: a small table may be a large one soon.
            return rows > ColumnEstimates.DEFAULT_ROWS ? new Table(rows, List.of()) : null;
        }
        if (known.rows() < 0) {
            rows = Math.max(rows, ColumnEstimates.DEFAULT_ROWS);
        }
        return rows > ERROR_FACTOR * known.rows()
                ? new Table(rows, known.columns(), known.expressions(), known.objects())
                : known;
    }
}
