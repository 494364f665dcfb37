package dev.mainstay.sql.plan.tree;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.type.Collator;
import dev.mainstay.sql.type.Oids;

/// Describes the lookup of rows by `ctid` as a unique index that holds the rows, so that the
/// planner costs, parameterizes and joins it like any other [Plan.IndexScan].
public final class TidLookup {

    /// The attribute number of `ctid`.
    public static final int CTID = -1;

    /// The index of such a scan. The scan has one key, an `=` or `= ANY`, which its filter repeats.
    public static final Index INDEX =
            Index.transientBtree(
                    "ctid",
                    new Index.Part(CTID, null, Oids.TID, false, false, 0, 0, 0, Collator.C),
                    true);

    private TidLookup() {}

    public static boolean is(Plan.IndexScan scan) {
        return scan.index().oid() == INDEX.oid();
    }
}
