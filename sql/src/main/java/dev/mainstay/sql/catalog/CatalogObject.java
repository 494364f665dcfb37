package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.Key;

/// One thing that the catalog stores: a key and a value of the store. Immutable.
public sealed interface CatalogObject
        permits CatalogView.Namespace,
                CatalogView.Role,
                Comment,
                DefaultGrants,
                Extension,
                Grants,
                RoleMembership,
                Relation,
                RoleSettings,
                Routine,
                TableStatistics,
                UserType {

    /// Never changes while the object lives.
    Key key();
}
