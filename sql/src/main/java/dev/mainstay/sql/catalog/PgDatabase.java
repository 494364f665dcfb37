package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;

/// A database; a row of `pg_database`.
///
/// @param connectionLimit the most sessions on each node; -1 for no limit
/// @param collate the name of a locale that sorts by code points; only shown, like `ctype`
public record PgDatabase(
        int oid,
        String name,
        int owner,
        boolean isTemplate,
        boolean allowsConnections,
        int connectionLimit,
        String collate,
        String ctype)
        implements CatalogObject {

    @Override
    public Key key() {
        return key(oid);
    }

    public static Key key(int oid) {
        return CatalogKeys.object(CatalogPrefix.DATABASE, oid);
    }

    public PgDatabase with(String newName, int newOwner) {
        return new PgDatabase(
                oid,
                newName,
                newOwner,
                isTemplate,
                allowsConnections,
                connectionLimit,
                collate,
                ctype);
    }

    /// Returns the error for a session whose database is gone.
    public static SqlException dropped() {
        return new SqlException(SqlState.DATABASE_DROPPED, "the current database does not exist")
                .withDetail("It has been dropped.");
    }
}
