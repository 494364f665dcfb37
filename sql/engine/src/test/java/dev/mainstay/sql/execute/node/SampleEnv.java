package dev.mainstay.sql.execute.node;

import dev.mainstay.sql.analyze.RegTypeNames;
import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.catalog.SampleCatalog;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.execute.expression.DomainGuard;
import dev.mainstay.sql.function.SessionlessEnv;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.ObjectNames;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A session over the sample catalog, without tables' contents.
final class SampleEnv implements SessionlessEnv {

    private final SplittableRandom random = new SplittableRandom(1);
    private final Formats formats = Formats.DEFAULT.withNames(new Names());

    /// After this many checks the statement counts as cancelled.
    private long checksLeft = Long.MAX_VALUE;

    void cancelAfter(long checks) {
        checksLeft = checks;
    }

    /// Checks domains, and knows the catalog's names.
    private final class Names implements ObjectNames {

        private final ObjectNames names = new RegTypeNames(SampleCatalog.VIEW);
        private final DomainGuard domains = new DomainGuard(SampleEnv.this);

        @Override
        public long oid(int type, String name) {
            return names.oid(type, name);
        }

        @Override
        public String name(int type, long oid) {
            return names.name(type, oid);
        }

        @Override
        public void checkDomain(int domain, @Nullable Object value) {
            domains.check(domain, value);
        }
    }

    @Override
    public Formats formats() {
        return formats;
    }

    @Override
    public long statementMicros() {
        return 0;
    }

    @Override
    public CatalogView catalog() {
        return SampleCatalog.VIEW;
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public void seed(double value) {}

    @Override
    public @Nullable String setting(String name) {
        return null;
    }

    @Override
    public String set(String name, @Nullable String value, boolean isLocal) {
        return String.valueOf(value);
    }

    @Override
    public void checkCancelled() {
        if (--checksLeft < 0) {
            throw new SqlException(
                    SqlState.QUERY_CANCELED, "canceling statement due to user request");
        }
    }
}
