package dev.mainstay.sql.catalog;

import dev.mainstay.sql.setting.ServerVersion;
import dev.mainstay.sql.txn.store.ReplicatedStore;

/// The defaults that a cluster gets from its version of PostgreSQL. `ha.postgres_version` defaults
/// to the version with which the cluster was founded, and gives its value to `ha.ddl_rules` and
/// `ha.createrole_rules`.
///
/// A cluster that release 0.5 or older has founded has the built-in default of each setting
/// instead: its rules must stay although it may report 18.
///
/// @param initial see [ReplicatedStore#initialVersion]
public record VersionDefaults(int initial) {

    /// Only ALTER SYSTEM sets it, because a role could evade a value of a database or a session.
    public static final String CREATEROLE_RULES = "ha.createrole_rules";

    public VersionDefaults {
        assert initial == 0 || initial == 15 || initial == 18 : initial;
    }

    /// Returns whether `ha.postgres_version` gives the defaults of the other settings.
    public boolean followVersion() {
        return initial != 0;
    }

    /// Returns whether the version or one of the rules is 18 for a whole database, whatever a
    /// session has set.
    ///
    /// @param database [RoleSettings#SYSTEM] for the cluster
    public boolean is18(CatalogView catalog, int database, String setting) {
        var stored = RoleSettings.inDatabase(catalog, database, setting);
        if (stored != null || !followVersion()) {
            return "18".equals(stored);
        }
        return setting.equals(ServerVersion.SETTING)
                ? initial == 18
                : is18(catalog, database, ServerVersion.SETTING);
    }

    /// Returns whether text search has the stemmers of PostgreSQL 18, and not those of 15.
    public boolean hasStems18(PgDatabase database) {
        return database.hasOtherStems() != (initial == 18);
    }

    public PgDatabase withStems18(PgDatabase database, boolean hasStems18) {
        return database.withHasOtherStems(hasStems18 != (initial == 18));
    }

    /// Returns the value of [PgDatabase#STEMMER_VERSION].
    public String stemmerVersion(PgDatabase database) {
        return database.findsBothStems() ? "both" : hasStems18(database) ? "18" : "15";
    }
}
