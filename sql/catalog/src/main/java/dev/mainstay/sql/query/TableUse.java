package dev.mainstay.sql.query;

import dev.mainstay.sql.catalog.PastTable;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The privileges and the lock that a query needs on one table or view.
///
/// @param asOwnerOf the view whose owner's privileges are checked instead of the user's, or 0
/// @param privileges the letters of an `aclitem`: r SELECT, a INSERT, w UPDATE, d DELETE
/// @param read the numbers of the columns read, 0 for the whole row; if there are none, SELECT on
///   any column is enough
/// @param written the columns that INSERT or UPDATE assigns
/// @param past the table of FOR SYSTEM_TIME AS OF, for which `relation` is 0; else null
public record TableUse(
        int relation,
        int asOwnerOf,
        Purpose purpose,
        String privileges,
        Set<Integer> read,
        Set<Integer> written,
        @Nullable PastTable past) {

    public TableUse(
            int relation,
            int asOwnerOf,
            Purpose purpose,
            String privileges,
            Set<Integer> read,
            Set<Integer> written) {
        this(relation, asOwnerOf, purpose, privileges, read, written, null);
    }

    /// The kind of access, which decides the mode of the table lock.
    public enum Purpose {
        READ,
        LOCK_ROWS,
        WRITE
    }
}
