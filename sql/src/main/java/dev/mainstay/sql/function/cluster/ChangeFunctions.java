package dev.mainstay.sql.function.cluster;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.ChangeHistory;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.PgArray;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Functions that return committed changes and the position of a statement's snapshot.
public final class ChangeFunctions {

    private static final long DAY_MICROS = 86_400_000_000L;

    private ChangeFunctions() {}

    public static void register(Builtins builtins) {
        builtins.zero(
                        "ha_snapshot_lsn",
                        call -> call.env().session().current().transaction().snapshots().lsn())
                .one("ha_lsn_of_revision", (call, revision) -> history(call).lsnOf(int8(revision)))
                .one("ha_revision_of_lsn", (call, lsn) -> history(call).revisionOf(int8(lsn)))
                .rows("ha_changes", ChangeFunctions::changes);
    }

    private static Iterator<@Nullable Object> changes(CallSite call, @Nullable Object[] arguments) {
        var after = arguments[0] instanceof Long lsn ? lsn : null;
        var tables = arguments[1] instanceof PgArray names ? names(names) : null;
        long wait =
                arguments[2] instanceof Interval interval
                        ? (long)
                                (interval.micros()
                                        + (interval.months() * 30.0 + interval.days()) * DAY_MICROS)
                        : 0;
        long rows = arguments[3] instanceof Integer most ? most : Long.MAX_VALUE;
        return history(call).read(new ChangeHistory.Request(after, tables, wait, rows));
    }

    private static ChangeHistory history(CallSite call) {
        return call.env().engine().changes();
    }

    private static List<String> names(PgArray array) {
        var names = new ArrayList<String>();
        for (var name : array.elements()) {
            names.add(String.valueOf(name));
        }
        return names;
    }
}
