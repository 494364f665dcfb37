package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.Relation;

/// What is known of how big stored relations are.
public interface TableSizes {

    /// @param rows -1 if unknown
    /// @param pages of 8 kB
    record Size(float rows, int pages, long bytes) {}

    Size UNKNOWN = new Size(-1, 0, 0);

    /// Of a table with its indexes left out.
    Size size(Relation relation);

    /// Of one index of a table.
    Size size(Relation relation, Relation.Index index);

    /// The store's own estimate of a table, which costs nothing and may overlook a few rows.
    long roughBytes(Relation table);

    /// How many committed rows a table has: counted if it is small, else estimated.
    long liveRows(Relation table);

    /// The bytes of the catalog itself.
    long catalogBytes();
}
