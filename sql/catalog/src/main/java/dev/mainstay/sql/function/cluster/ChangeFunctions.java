package dev.mainstay.sql.function.cluster;

import static dev.mainstay.sql.function.StrictArguments.int8;

import dev.mainstay.sql.error.SqlException;
import dev.mainstay.sql.error.SqlState;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.service.ChangeHistory;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.type.Interval;
import dev.mainstay.sql.type.Oids;
import dev.mainstay.sql.type.PgArray;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Functions that return or erase committed changes, and the position of a statement's snapshot.
public final class ChangeFunctions {

    private static final long DAY_MICROS = 86_400_000_000L;

    private ChangeFunctions() {}

    public static void register(Builtins builtins) {
        builtins.zero(
                        "ha_snapshot_lsn",
                        call -> call.env().session().current().transaction().snapshots().lsn())
                .one("ha_lsn_of_revision", (call, revision) -> history(call).lsnOf(int8(revision)))
                .one("ha_revision_of_lsn", (call, lsn) -> history(call).revisionOf(int8(lsn)))
                .rows("ha_changes", ChangeFunctions::changes)
                .many("ha_erase_history", ChangeFunctions::erase);
    }

    private static Object erase(CallSite call, @Nullable Object[] arguments) {
        if ("on".equals(call.env().setting("transaction_read_only"))) {
            throw new SqlException(
                    SqlState.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute ha.erase_history() in a read-only transaction");
        }
        if (call.env().session().current().transaction().hasId()) {
            throw new SqlException(
                            SqlState.ACTIVE_SQL_TRANSACTION,
                            "cannot erase history in a transaction that has written")
                    .withHint("Commit first: until then the old values are not history.");
        }
        var before =
                arguments[0] instanceof Long time ? AsOfSetting.of(Oids.TIMESTAMPTZ, time) : null;
        var wait = Duration.ofSeconds(arguments[1] instanceof Integer seconds ? seconds : 0);
        boolean isForced = arguments[2] instanceof Boolean force && force;
        MemberFunctions.audit(call, "ha.erase_history", call.env().session().backend().database());
        return history(call).erase(new ChangeHistory.Erasure(before, wait, isForced));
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
