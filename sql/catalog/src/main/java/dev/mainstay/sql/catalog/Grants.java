package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;

/// The ACL of an object or of one of its columns. An object without one has the defaults of its
/// kind.
///
/// @param revokesPublic whether PUBLIC has lost its initial SELECT on a system relation. The list
///   cannot tell, because releases up to 0.4 left that grant out of it
public record Grants(int catalog, int object, int column, List<Grant> list, boolean revokesPublic)
        implements CatalogObject {

    public Grants(int catalog, int object, int column, List<Grant> list) {
        this(catalog, object, column, list, false);
    }

    /// One ACL item, with privileges in PostgreSQL's letters, such as `arw`.
    ///
    /// @param grantee a role, or 0 for PUBLIC
    /// @param privileges may also hold the marks of [MaintainGrants]
    /// @param options the privileges that are held WITH GRANT OPTION
    public record Grant(int grantee, int grantor, String privileges, String options) {

        /// Returns whether a role has granted this to itself.
        public boolean isOwnOf(int role) {
            return grantee == role && grantor == role;
        }

        /// Returns a copy that lacks some privileges with their grant options, and further options.
        public Grant without(String lessPrivileges, String lessOptions) {
            return new Grant(
                    grantee,
                    grantor,
                    Privileges.without(privileges, lessPrivileges),
                    Privileges.without(options, lessPrivileges + lessOptions));
        }
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.GRANTS, catalog, object, column);
    }
}
