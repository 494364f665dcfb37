package dev.mainstay.sql.catalog;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.kind.Copyable;
import dev.mainstay.statemachine.mvcc.CatalogPrefix;
import dev.mainstay.statemachine.mvcc.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A subscription; a row of `pg_subscription`. The catalogs of all databases have it. How far it
/// has come is no part of the catalog: see `subscription.SubscriptionStore`.
///
/// @param connInfo libpq's connection string, which may contain a password
/// @param slot the replication slot at the publisher; null for NONE
/// @param cluster the id of the cluster that has created or last enabled it
/// @param version grows with each ALTER SUBSCRIPTION, so that the worker restarts
@Copyable
public record Subscription(
        int oid,
        int database,
        String name,
        int owner,
        String connInfo,
        @Nullable String slot,
        List<String> publications,
        Options options,
        long cluster,
        long version,
        NewerOptions newer)
        implements CatalogObject, SubscriptionBuilder.With {

    /// Says why an enabled subscription has no worker; see [#isEnabledIn].
    public static final String RESTORED =
            "it was restored from another cluster, which may still use its replication slot; ALTER"
                    + " SUBSCRIPTION ... ENABLE takes the slot over";

    /// The stored options of `WITH (…)`.
    ///
    /// @param isMirror whether the local tables have the publisher's definitions, so that the
    ///   worker must accept whatever the publisher holds
    /// @param uptoLsn the worker applies the transactions that the publisher has committed before
    ///   this LSN, and then disables the subscription; 0 for no limit
    public record Options(
            boolean isEnabled,
            boolean isBinary,
            boolean isStreaming,
            boolean disablesOnError,
            String synchronousCommit,
            boolean isMirror,
            long uptoLsn) {

        /// Returns whether the worker must not apply a commit that begins at an LSN.
        public boolean stopsAt(long lsn) {
            return uptoLsn != 0 && Long.compareUnsigned(lsn, uptoLsn) >= 0;
        }
    }

    /// The options of PostgreSQL 16 to 18.
    ///
    /// @param isLocalOnly `origin = none`
    /// @param runsAsTableOwner `run_as_owner = false`
    /// @param requiresPassword null as long as only superusers were made the owner. As in
    ///   PostgreSQL 15, such a subscription needs no password after its owner has lost that
    ///   attribute
    public record NewerOptions(
            boolean isParallel,
            boolean isLocalOnly,
            boolean isFailover,
            boolean runsAsTableOwner,
            @Nullable Boolean requiresPassword) {

        public NewerOptions requiringPassword(@Nullable Boolean isRequired) {
            return new NewerOptions(
                    isParallel, isLocalOnly, isFailover, runsAsTableOwner, isRequired);
        }
    }

    /// Reads the option `origin`, and returns whether it is `none`.
    public static boolean isLocalOnly(String origin) {
        if (!origin.equalsIgnoreCase("any") && !origin.equalsIgnoreCase("none")) {
            throw SqlErrors.invalidParameter("unrecognized origin value: \"" + origin + "\"");
        }
        return origin.equalsIgnoreCase("none");
    }

    /// Returns the subscription as it connects to its publisher: a superuser needs no password.
    public Subscription forConnection(CatalogView catalog) {
        var role = catalog.role(owner);
        return role != null && role.isSuperuser()
                ? withNewer(newer.requiringPassword(false))
                : this;
    }

    /// Returns whether the publisher must ask for a password. Call it on [#forConnection].
    public boolean requiresPassword() {
        return Boolean.TRUE.equals(newer.requiresPassword);
    }

    public Subscription {
        publications = List.copyOf(publications);
    }

    /// Returns the subscriptions of all databases.
    public static List<Subscription> all(CatalogView catalog) {
        return catalog.objects(CatalogPrefix.SUBSCRIPTION).stream()
                .map(Subscription.class::cast)
                .toList();
    }

    public static @Nullable Subscription find(CatalogView catalog, int oid) {
        return all(catalog).stream().filter(one -> one.oid == oid).findAny().orElse(null);
    }

    /// Whether the cluster with this id runs a worker. A cluster that was restored from a backup
    /// has a new id, and must not move the slot of the original.
    public boolean isEnabledIn(long clusterId) {
        return options.isEnabled && cluster == clusterId;
    }

    @Override
    public Key key() {
        return CatalogKeys.object(CatalogPrefix.SUBSCRIPTION, oid);
    }

    /// Leaves out the connection string, so that no message shows a password.
    @Override
    public String toString() {
        return "subscription \"" + name + "\"";
    }
}
