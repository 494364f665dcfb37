package dev.mainstay.sql.catalog.system;

import dev.mainstay.sql.catalog.Relation;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.function.Env;
import org.jspecify.annotations.Nullable;

/// What is known of how big stored relations are. Found by [Env#service]; where it is missing
/// nothing is known.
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

    /// Null where the session has none.
    static @Nullable TableSizes of(Env env) {
        try {
            return env.service(TableSizes.class);
        } catch (SqlException _) {
            return null;
        }
    }
}
