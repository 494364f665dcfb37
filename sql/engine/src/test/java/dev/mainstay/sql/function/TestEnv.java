package dev.mainstay.sql.function;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.type.Formats;
import dev.mainstay.sql.type.Formats.DateOrder;
import dev.mainstay.sql.type.Formats.DateStyle;
import dev.mainstay.sql.type.Formats.IntervalStyle;
import dev.mainstay.sql.type.calendar.Zones;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// A session with PostgreSQL's defaults and no catalog.
final class TestEnv implements SessionlessEnv {

    private Formats formats = Formats.DEFAULT;
    private SplittableRandom random = new SplittableRandom(1);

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
        var text = String.valueOf(value);
        var words = text.toUpperCase(Locale.ROOT).split(", ", -1);
        var f = formats;
        boolean isDate = name.equals("datestyle");
        formats =
                new Formats(
                        isDate ? DateStyle.valueOf(words[0]) : f.dateStyle(),
                        isDate ? DateOrder.valueOf(words[1]) : f.dateOrder(),
                        name.equals("intervalstyle")
                                ? IntervalStyle.valueOf(words[0])
                                : f.intervalStyle(),
                        name.equals("timezone")
                                ? Objects.requireNonNull(Zones.find(text))
                                : f.timeZone(),
                        f.extraFloatDigits(),
                        f.isByteaHex(),
                        f.nowMicros());
        return text;
    }

    @Override
    public void checkCancelled() {}
}
