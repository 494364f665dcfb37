package dev.mainstay.sql.catalog;

import dev.mainstay.sql.function.SessionlessEnv;
import dev.mainstay.sql.type.Formats;
import org.jspecify.annotations.Nullable;

/// A session over one catalog, without settings.
public record SampleEnv(CatalogView catalog) implements SessionlessEnv {

    @Override
    public Formats formats() {
        return Formats.DEFAULT;
    }

    @Override
    public long statementMicros() {
        return 0;
    }

    @Override
    public double random() {
        return 0.5;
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
    public void checkCancelled() {}
}
