package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.type.Formats;
import org.jspecify.annotations.Nullable;

/// The session and statement in which a function runs.
public interface Env {

    /// How values are read and written as text; `nowMicros` is the start of the transaction.
    Formats formats();

    /// The start of the statement, in microseconds since 2000-01-01 UTC.
    long statementMicros();

    /// The catalog as the statement sees it.
    CatalogView catalog();

    /// From now on the catalog is this one: for DDL, whose changes no view has yet. Until the
    /// statement is over.
    default void show(CatalogView changed) {}

    /// Uniform in [0, 1); follows `setseed`.
    double random();

    void seed(double value);

    /// A setting as SHOW prints it, or null if there is none of that name.
    @Nullable String setting(String name);

    /// Whether the session applies changes that were checked elsewhere, so that ordinary triggers
    /// and foreign keys rest.
    default boolean isReplicaSession() {
        return "replica".equals(setting("session_replication_role"));
    }

    /// As SET does, null being the default; answers the new value.
    String set(String name, @Nullable String value, boolean isLocal);

    SessionServices session();

    EngineServices engine();

    RoutineCalls routines();

    TriggerCalls triggers();

    /// Tells the client something beside the answer, as `NOTICE: table "t" does not exist,
    /// skipping`.
    default void tell(Notice notice) {}

    /// Throws 57014 once the statement is cancelled; for functions that take long.
    void checkCancelled();
}
