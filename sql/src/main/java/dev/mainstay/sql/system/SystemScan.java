package dev.mainstay.sql.system;

import dev.mainstay.sql.catalog.CatalogView;
import dev.mainstay.sql.function.Env;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One scan of a system relation: the pinned column values, and the consumer of the rows.
///
/// @param pins see [dev.mainstay.sql.service.SystemTables]
record SystemScan(Map<Integer, @Nullable Object> pins, Env env, Consumer<@Nullable Object[]> rows) {

    /// Produces the rows of one relation.
    @FunctionalInterface
    interface Table {
        void read(SystemScan request);
    }

    CatalogView catalog() {
        return env.catalog().ofSnapshot();
    }

    void add(SystemRowBuilder cells) {
        rows.accept(cells.build());
    }

    /// Returns whether the scan wants rows with this oid in this column.
    boolean wants(int attribute, int oid) {
        return !pins.containsKey(attribute)
                || (pins.get(attribute) instanceof Long pin && pin.intValue() == oid);
    }

    boolean wants(int attribute, String text) {
        return !pins.containsKey(attribute) || text.equals(pins.get(attribute));
    }

    /// Returns the oid that the scan pins in this column, or null.
    @Nullable Integer oid(int attribute) {
        return pins.get(attribute) instanceof Long pin ? pin.intValue() : null;
    }
}
