package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.VersionDefaults;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.WaitEvent;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.type.Formats;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives a function access to the session and the statement that it runs in.
public interface Env {

    /// Returns the settings for text input and output. Their `nowMicros` is the start of the
    /// transaction.
    Formats formats();

    /// The start of the statement, in microseconds since 2000-01-01 UTC.
    long statementMicros();

    /// The catalog as the statement sees it.
    CatalogView catalog();

    /// Returns the catalog that the running plan fits. It is older than [#catalog] if the
    /// transaction has run DDL while the query was open.
    default CatalogView planCatalog() {
        return catalog();
    }

    /// Runs `work`, for which [#catalog] is the [#planCatalog].
    default void runWithPlanCatalog(Runnable work) {
        work.run();
    }

    /// Returns a number that changes whenever a stable function may return another result: after a
    /// SET, and when the session has done other work between two rows of the running query.
    default int stateVersion() {
        return 0;
    }

    /// Returns a catalog with all that has changed since the statement began, by DDL of other
    /// transactions or of the statement's own functions.
    default CatalogView newestCatalog() {
        return catalog();
    }

    /// Makes [#catalog] return `changed` until the statement ends. DDL needs this, because no read
    /// view contains its changes yet, and so does a statement that adopts [#newestCatalog].
    default void overrideCatalog(CatalogView changed) {}

    /// Returns a uniform random number in [0, 1), from the generator that `setseed` seeds.
    double random();

    void seed(double value);

    /// Must be called before a change that a savepoint does not restore, and before a wait; see
    /// `DryRun`.
    default void beforeEffect() {}

    /// Returns the next value of a random generator; see `DryRun`.
    default Object generate(String generator, Supplier<Object> next) {
        return next.get();
    }

    /// Returns a setting as SHOW prints it, or null if no setting has that name.
    @Nullable String setting(String name);

    default boolean quotesAllIdentifiers() {
        return "on".equals(setting("quote_all_identifiers"));
    }

    /// Returns true if `session_replication_role` is `replica`. Ordinary triggers and foreign key
    /// checks then do not fire.
    default boolean isReplicaSession() {
        return "replica".equals(setting("session_replication_role"));
    }

    /// Returns true in the worker of a subscription with `mirror = true`. The publisher may hold
    /// rows that break its constraints, so those of domains and CHECK constraints are not checked.
    default boolean isMirrorSession() {
        return false;
    }

    /// Changes a setting as SET does, and returns the new value. A null value means the default.
    String set(String name, @Nullable String value, boolean isLocal);

    SessionServices session();

    /// Returns whether the session's client is pg_dump.
    default boolean isDumping() {
        return session().backend().isDumping();
    }

    default VersionDefaults versionDefaults() {
        return session().backend().versionDefaults();
    }

    EngineServices engine();

    RoutineCalls routines();

    TriggerCalls triggers();

    /// Sends the client a notice, such as `NOTICE: table "t" does not exist, skipping`.
    default void sendNotice(Notice notice) {}

    /// Throws 57014 if the statement has been cancelled. Long-running functions call this.
    void checkCancelled();

    /// Shows in `pg_stat_activity` what the session waits for; null when the wait ends.
    default void reportWait(@Nullable WaitEvent event) {}
}
