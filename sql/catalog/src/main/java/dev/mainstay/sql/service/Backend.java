package dev.mainstay.sql.service;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.kind.DdlRules;
import dev.mainstay.sql.setting.Setting;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The session in which a statement runs, as SQL functions see it. "Backend" is PostgreSQL's word
/// for a session's process.
public interface Backend {

    /// Returns the id that `pg_backend_pid()` shows and that cancel requests name.
    int processId();

    String database();

    /// Returns SYSTEM_USER: the authentication method and the identity that it has proven, or null.
    @Nullable String systemUser();

    /// Returns whether the client has connected with `replication=database`.
    boolean isReplication();

    /// Returns the newest committed catalog of any database.
    CatalogView catalogOf(int database);

    /// Returns `current_query()`: the whole text that the client sent, also inside a function or a
    /// trigger. Null if the session is idle.
    @Nullable String queryText();

    /// Returns the client's address, or with `isServer` the address that it connected to; null for
    /// an in-process session.
    @Nullable Address address(boolean isServer);

    /// Whether the running statement is a transaction of its own.
    boolean isOutsideBlock();

    /// Throws 25001 inside a transaction block or a function.
    void checkOutsideBlock(String statement);

    /// Whether an open cursor, portal or FOR loop of this session reads the table or index.
    boolean hasCursorOn(int relation);

    /// Returns whether the session seems to run a script of pg_dump or pg_dumpall.
    boolean isRestoringDump();

    /// Throws 55000 if the session runs such a script, the script was written for the other meaning
    /// of a statement, and nobody has set `ha.ddl_rules` to a number.
    ///
    /// @param hasMeaningOf17 whether the session gives the statement the meaning of PostgreSQL 17
    void checkRestoredMeaning(String statement, boolean hasMeaningOf17);

    /// Returns whether pg_dump reads the catalogs in this transaction.
    boolean isDumping();

    DdlRules ddlRules();

    VersionDefaults versionDefaults();

    /// Whether the session is read-only because another node leads.
    boolean isStandby();

    /// Returns `pg_is_in_recovery()`. It is also true for a session that keeps writing after its
    /// node has lost the leadership.
    boolean isInRecovery();

    /// Returns the position that local reads see while they are paused or delayed; else null.
    Cluster.@Nullable Position heldAt();

    /// See `pg_export_snapshot()`.
    String exportSnapshot();

    /// Returns a transaction's status as `pg_xact_status()` shows it; null if it is unknown.
    @Nullable String transactionStatus(long id);

    /// Returns the status of the transaction with an idempotency key, or null if it is unknown. An
    /// attempt that has not committed yet can no longer commit.
    ///
    /// @param since an LSN from before the first attempt's commit
    @Nullable String outcome(String key, long since);

    /// Returns the settings that `pg_settings` lists for the current role.
    Collection<Setting> settings();

    /// Returns a setting's value in its base unit, as `pg_settings` shows it.
    @Nullable String rawSetting(String name);

    /// Returns who has chosen a setting's value, as `pg_settings` shows it, or null if nobody has.
    @Nullable String settingSource(String name);

    /// Returns the value that RESET would restore, or null if the session computes the setting.
    @Nullable String settingAfterReset(String name);

    /// One end of a connection.
    record Address(String host, int port) {}

    /// A portal as `pg_cursors` shows it.
    record Cursor(
            String name,
            String statement,
            boolean isHoldable,
            boolean isBinary,
            boolean isScrollable,
            long createdMicros) {}

    /// A row of `pg_prepared_statements`; `types` are the parameters' oids.
    record Prepared(
            String name,
            String statement,
            long preparedMicros,
            List<Integer> types,
            @Nullable List<Integer> resultTypes,
            boolean isFromSql,
            long genericPlans,
            long customPlans) {}
}
