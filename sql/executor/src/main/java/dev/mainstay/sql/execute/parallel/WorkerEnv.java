package dev.mainstay.sql.execute.parallel;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.Notice;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Env;
import dev.mainstay.sql.function.RoutineCalls;
import dev.mainstay.sql.function.TriggerCalls;
import dev.mainstay.sql.service.EngineServices;
import dev.mainstay.sql.service.SessionServices;
import dev.mainstay.sql.type.AclItem;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.ObjectNames;
import dev.mainstay.support.BackgroundPacer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// What a function gets for its session while it runs in a [RangeRun]: only values that do not
/// change during the statement. Any other request abandons the range, which the session's thread
/// then runs itself. So no list of functions has to be right for a parallel scan to be safe.
public final class WorkerEnv implements Env {

    private final Formats formats;
    private final long statementMicros;
    private final BooleanSupplier isUnwanted;

    /// Only for opening the steps, which the creating thread does.
    private @Nullable CatalogView catalog;

    /// Remembered, because a function may catch the error.
    private boolean isAbandoned;

    /// @param isUnwanted returns true once nobody needs the range's rows
    public WorkerEnv(
            Formats formats,
            long statementMicros,
            CatalogView catalog,
            BooleanSupplier isUnwanted) {
        this.formats =
                formats.withNames(
                        new ObjectNames() {
                            @Override
                            public long oid(int type, String name) {
                                throw abandon();
                            }

                            @Override
                            public String name(int type, long oid) {
                                throw abandon();
                            }

                            @Override
                            public AclItem.Roles aclRoles() {
                                throw abandon();
                            }

                            @Override
                            public void checkDomain(int domain, @Nullable Object value) {
                                throw abandon();
                            }
                        });
        this.statementMicros = statementMicros;
        this.catalog = catalog;
        this.isUnwanted = isUnwanted;
    }

    void dropCatalog() {
        catalog = null;
    }

    SqlException abandon() {
        isAbandoned = true;
        return new SqlException(
                SqlState.QUERY_CANCELED, "a range of a parallel scan was abandoned");
    }

    @Override
    public void checkCancelled() {
        BackgroundPacer.pace();
        if (isAbandoned || isUnwanted.getAsBoolean()) {
            throw abandon();
        }
    }

    @Override
    public Formats formats() {
        return formats;
    }

    @Override
    public long statementMicros() {
        return statementMicros;
    }

    @Override
    public CatalogView catalog() {
        if (catalog == null) {
            throw abandon();
        }
        return catalog;
    }

    @Override
    public double random() {
        throw abandon();
    }

    @Override
    public void seed(double value) {
        throw abandon();
    }

    @Override
    public boolean quotesAllIdentifiers() {
        return catalog().quotesAll();
    }

    @Override
    public @Nullable String setting(String name) {
        throw abandon();
    }

    @Override
    public String set(String name, @Nullable String value, boolean isLocal) {
        throw abandon();
    }

    @Override
    public SessionServices session() {
        throw abandon();
    }

    @Override
    public EngineServices engine() {
        throw abandon();
    }

    @Override
    public RoutineCalls routines() {
        throw abandon();
    }

    @Override
    public TriggerCalls triggers() {
        throw abandon();
    }

    @Override
    public void sendNotice(Notice notice) {
        throw abandon();
    }
}
