package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;

/// Who may do what with an object, or with a column of it: what PostgreSQL calls its ACL. An object
/// without one has the defaults of its kind.
public record Grants(int catalog, int object, int column, List<Grant> list)
        implements CatalogObject {

    /// Privileges by PostgreSQL's letters, as `arw`.
    ///
    /// @param grantee a role, or 0 for PUBLIC
    /// @param options those of `privileges` that the grantee may hand on
    public record Grant(int grantee, int grantor, String privileges, String options) {}

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.GRANTS, catalog, object, column);
    }
}
