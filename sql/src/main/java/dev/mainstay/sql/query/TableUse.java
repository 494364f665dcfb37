package dev.mainstay.sql.query;

import java.util.Set;

/// What a query does with one table or view, which its user must be allowed to.
///
/// @param asOwnerOf the view whose owner's rights count instead of the user's own, or 0
/// @param privileges letters as in grants: r read, a insert, w update, d delete
/// @param read columns by number, 0 for the whole row; with `r` alone some column is enough
/// @param written columns that INSERT or UPDATE gives a value
public record TableUse(
        int relation,
        int asOwnerOf,
        Purpose purpose,
        String privileges,
        Set<Integer> read,
        Set<Integer> written) {
    /// What decides the mode of the table's lock.
    public enum Purpose {
        READ,
        LOCK_ROWS,
        WRITE
    }
}
