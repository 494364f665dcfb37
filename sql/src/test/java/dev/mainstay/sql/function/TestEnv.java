package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Formats;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A session with PostgreSQL's defaults and no catalog.
final class TestEnv implements SessionlessEnv {

    private SplittableRandom random = new SplittableRandom(1);

    @Override
    public Formats formats() {
        return Formats.DEFAULT;
    }

    @Override
    public long statementMicros() {
        return 0;
    }

    @Override
    public CatalogView catalog() {
        throw SqlException.unsupported("the catalog");
    }

    @Override
    public double random() {
        return random.nextDouble();
    }

    @Override
    public void seed(double value) {
        random = new SplittableRandom(Double.doubleToLongBits(value));
    }

    @Override
    public @Nullable String setting(String name) {
        return null;
    }

    @Override
    public String set(String name, @Nullable String value, boolean isLocal) {
        return String.valueOf(value);
    }

    @Override
    public void checkCancelled() {}
}
