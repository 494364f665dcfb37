package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Index;
import dev.mainstay.sql.catalog.Relation;

/// The sizes of stored tables and indexes.
public interface TableSizes {

    /// @param rows -1 if unknown
    /// @param pages of 8 kB
    record Size(float rows, int pages, long bytes) {}

    Size UNKNOWN = new Size(-1, 0, 0);

    /// Returns the size of a table without its indexes.
    Size size(Relation relation);

    /// Returns the size of the values that lie outside a table's rows, which [#size] does not
    /// count.
    long largeValueBytes(Relation table);

    /// Returns the size of one index.
    Size size(Relation relation, Index index);

    /// Returns the store's own estimate of a table's size, which is cheap and may miss a few rows.
    long roughBytes(Relation table);

    /// Returns a table's number of committed rows: counted if the table is small, else estimated.
    long liveRows(Relation table);

    /// Returns how many rows were inserted, updated or deleted since a table's last ANALYZE, on any
    /// node.
    long modifiedRows(Relation table);

    /// Returns the size of the catalog itself.
    long catalogBytes();
}
