package dev.mainstay.sql.catalog;

import dev.mainstay.statemachine.mvcc.Key;

/// An object that the catalog stores as one key and value. Immutable.
public sealed interface CatalogObject
        permits CatalogView.Namespace,
                CatalogView.Role,
                Collation,
                Comment,
                DefaultGrants,
                ExtendedStatistics,
                Extension,
                ExtensionMembership,
                Grants,
                PgDatabase,
                Publication,
                PublicationMember,
                CtypeMark,
                RoleKey,
                RoleMembership,
                Relation,
                RoleSettings,
                Routine,
                Subscription,
                TableStatistics,
                UserCast,
                UserOperator,
                TextSearchObject,
                UserType {

    /// Returns the object's key within its database, which never changes. The store has the object
    /// under [CatalogKeys#stored].
    Key key();
}
