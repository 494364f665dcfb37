package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.query.Expr;
import org.jspecify.annotations.Nullable;

/// How the scan of a secondary index avoids fetching rows.
///
/// @param isIndexOnly whether the scan fetches no row at all. Nothing reads the output columns that
///   the entries lack
/// @param filter a condition on the columns that the entries hold, tested before the fetch
/// @param bitmap a scan of another index that produces the keys of rows. Rows that it does not find
///   need not be fetched; the scan's own filter still has its conditions
public record EntryUse(
        boolean isIndexOnly, @Nullable Expr filter, Plan.@Nullable IndexScan bitmap) {

    public static final EntryUse NONE = new EntryUse(false, null, null);
    public static final EntryUse INDEX_ONLY = new EntryUse(true, null, null);
}
