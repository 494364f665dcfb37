package dev.mainstay.sql.function.cluster;

import dev.mainstay.sql.error.SqlErrors;
import dev.mainstay.sql.function.Builtins;
import dev.mainstay.sql.function.CallSite;
import dev.mainstay.sql.setting.AsOfSetting;
import dev.mainstay.sql.txn.PointInTime;
import org.jspecify.annotations.Nullable;

/// `ha.rewind_table` and `ha.undrop_table`. Each takes its point as a time, an LSN, or the text of
/// either.
public final class UndoProcedures {

    private UndoProcedures() {}

    public static void register(Builtins builtins) {
        builtins.many("ha_rewind_table", UndoProcedures::rewind)
                .many("ha_undrop_table", UndoProcedures::undrop);
    }

    private static Object rewind(CallSite call, @Nullable Object[] arguments) {
        var point = point(call, required(arguments[1], "as_of"));
        call.env().engine().undo().rewind(required(arguments[0], "tables").toString(), point);
        return "";
    }

    private static Object undrop(CallSite call, @Nullable Object[] arguments) {
        var tables = required(arguments[0], "tables").toString();
        var given = arguments[1];
        var point = given == null ? null : point(call, given);
        boolean skipsErrors = arguments[2] instanceof Boolean skips && skips;
        call.env().engine().undo().undrop(tables, point, skipsErrors);
        return "";
    }

    private static Object required(@Nullable Object value, String name) {
        if (value == null) {
            throw SqlErrors.nullNotAllowed("argument " + name + " must not be null");
        }
        return value;
    }

    private static PointInTime point(CallSite call, Object value) {
        return value instanceof Long number
                ? AsOfSetting.of(call.argumentType(1).oid(), number)
                : AsOfSetting.parse(value.toString(), call.env().formats());
    }
}
