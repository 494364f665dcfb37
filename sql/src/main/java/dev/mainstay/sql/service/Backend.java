package dev.mainstay.sql.service;

import dev.mainstay.sql.setting.Setting;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The session in which a statement runs.
public interface Backend {

    /// What `pg_backend_pid()` shows and cancelling names.
    int processId();

    String database();

    /// Where the client is, or with `isServer` where it has connected to; null without a network.
    @Nullable Address address(boolean isServer);

    /// The number of the role whose privileges count; changes with SET ROLE, and in code that runs
    /// as its owner. It may have been dropped.
    int currentRole();

    int sessionRole();

    /// What [#currentRole] is called now; only to be shown.
    String currentUser();

    String sessionUser();

    /// Whether [#currentRole] is one now, or has the privileges of this role.
    boolean isMemberOf(int role);

    boolean isSuperuser();

    /// Does something with the privileges of a role, which it cannot put off.
    void runAs(int role, Runnable work);

    /// As [#runAs], for code that whoever runs the statement has not asked for: it can leave
    /// nothing behind in the session.
    void runRestricted(int role, Runnable work);

    /// 42501 within [#runRestricted].
    ///
    /// @param what as `create temporary table`
    void checkNotRestricted(String what);

    /// Whether an open cursor or portal of this session reads the relation.
    boolean hasCursorOn(int relation);

    /// Whether it can only read because another node leads.
    boolean isStandby();

    /// Whether it is shown that another node leads; also true for a session that goes on writing
    /// after its node has lost the leadership.
    boolean isInRecovery();

    /// The transaction's number; assigned by this call if it has none.
    long transactionId();

    /// Whether it has one, or will because it has written.
    boolean hasTransactionId();

    /// Where this node's local queries are while they are paused or delayed; else null.
    Cluster.@Nullable Position heldAt();

    boolean isReplayPaused();

    /// See `pg_wal_replay_pause()`.
    void pauseReplay(boolean isPaused);

    /// Up to where in the log the present statement sees all that was committed, and no more.
    long snapshotLsn();

    /// See `pg_export_snapshot()`.
    String exportSnapshot();

    /// What became of a transaction, as `pg_xact_status()` says it; null if that is not known.
    @Nullable String transactionStatus(long id);

    /// The same for transactions that were sent under a key; what was not committed until now
    /// cannot be any more.
    @Nullable String outcome(String key);

    /// All parameters that `pg_settings` shows.
    Collection<Setting> settings();

    /// The value of a parameter in its own unit, as `pg_settings` shows it.
    @Nullable String rawSetting(String name);

    List<Cursor> cursors();

    List<Prepared> preparedStatements();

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
            boolean isFromSql,
            long runs) {}
}
