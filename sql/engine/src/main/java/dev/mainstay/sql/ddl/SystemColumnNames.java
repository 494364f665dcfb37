package dev.mainstay.sql.ddl;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import java.util.Set;

/// The names of the system columns, which no column may take and no index may use.
public final class SystemColumnNames {

    private static final Set<String> SYSTEM =
            Set.of("ctid", "xmin", "cmin", "xmax", "cmax", "tableoid");

    private SystemColumnNames() {}

    public static boolean isSystem(String name) {
        return SYSTEM.contains(name);
    }

    public static void checkNotSystem(String name) {
        if (SYSTEM.contains(name)) {
            throw new SqlException(
                    SqlState.DUPLICATE_COLUMN,
                    "column name \"" + name + "\" conflicts with a system column name");
        }
    }

    public static void checkNoIndex(String name) {
        if (SYSTEM.contains(name)) {
            throw SqlErrors.notSupported("index creation on system columns is not supported");
        }
    }

    public static void checkNotSystem(String action, String name) {
        if (SYSTEM.contains(name)) {
            throw SqlErrors.notSupported("cannot " + action + " system column \"" + name + "\"");
        }
    }
}
