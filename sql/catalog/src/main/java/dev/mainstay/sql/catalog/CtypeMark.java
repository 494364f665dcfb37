package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;

/// Says that case and character classes follow LC_CTYPE in a database. A database without the mark
/// follows Unicode also under "C", as the releases up to 0.3 did, which have computed its index
/// keys and generated columns. So a database gets the mark before its first object, or never.
public record CtypeMark(int database) implements CatalogObject {

    /// What the first change to a new cluster's catalog stores.
    static final List<CtypeMark> OF_NEW_CLUSTER =
            List.of(
                    new CtypeMark(BuiltInObjects.FIRST_DATABASE),
                    new CtypeMark(BuiltInObjects.TEMPLATE1));

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.CTYPE_MARK, database);
    }
}
