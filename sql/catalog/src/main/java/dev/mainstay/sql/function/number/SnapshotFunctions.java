package dev.mainstay.sql.function.number;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.CheckedList;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.type.PgSnapshot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions that read a pg_snapshot.
public final class SnapshotFunctions {

    private SnapshotFunctions() {}

    private static PgSnapshot snapshot(@Nullable Object value) {
        return (PgSnapshot) Objects.requireNonNull(value);
    }

    public static void register(Builtins builtins) {
        builtins.one("pg_snapshot_xmin", (_, a) -> snapshot(a).min())
                .one("pg_snapshot_xmax", (_, a) -> snapshot(a).max())
                .rows(
                        "pg_snapshot_xip",
                        (_, a) ->
                                new CheckedList<@Nullable Object>(snapshot(a[0]).running())
                                        .iterator())
                .two("pg_visible_in_snapshot", (_, a, b) -> snapshot(b).isVisible(int8(a)));
    }
}
